package io.etcdaws.released;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** Runs a parameterized test for each {@link Release}, which is its first argument. */
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(EachRelease.Provider.class)
public @interface EachRelease {
    /** The name of the first release. By default, it is the oldest. */
    String since() default "";

    /** Runs the test for each row with this name in a release's {@code expected.txt}. Its cells are further arguments. */
    String rows() default "";

    final class Provider extends AnnotationBasedArgumentsProvider<EachRelease> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, EachRelease each) {
            List<Release> releases = each.since().isEmpty() ? Release.each() : Release.since(each.since());
            return releases.stream()
                    .flatMap(it -> each.rows().isEmpty() ? Stream.of(Arguments.of(it)) : rowsOf(it, each.rows()));
        }

        private static Stream<Arguments> rowsOf(Release release, String name) {
            List<Arguments> rows = Release.linesOf(release.files().resolve("expected.txt")).stream()
                    .map(line -> line.split(" *\\| *", -1))
                    .filter(cells -> cells[0].equals(name))
                    .map(cells -> argumentsOf(release, cells))
                    .toList();
            assertFalse(rows.isEmpty(), () -> "expected.txt of " + release + " has no row " + name);
            return rows.stream();
        }

        /** The release takes the place of the row's name. An empty cell is null. */
        private static Arguments argumentsOf(Release release, String[] cells) {
            Stream<String> values = Stream.of(cells).skip(1).map(cell -> cell.isEmpty() ? null : cell);
            return Arguments.of(Stream.concat(Stream.of(release), values).toArray());
        }
    }
}
