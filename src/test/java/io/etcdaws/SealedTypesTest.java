package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.BindingPatternTree;
import com.sun.source.tree.CaseLabelTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.DeconstructionPatternTree;
import com.sun.source.tree.DefaultCaseLabelTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.ParameterizedTypeTree;
import com.sun.source.tree.PatternCaseLabelTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.TypeCastTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cast to a variant of a sealed type, and a {@code default} beside such variants, hide a forgotten case from the compiler. This test only
 * parses the sources, so it knows each type by its simple name.
 */
@Tag("thorough")
class SealedTypesTest {

    @Test
    void theProgramHasNoCastToAVariantAndNoDefaultBesideVariants() throws IOException {
        assertEquals(List.of(), faultsIn(Path.of("src/main/java")));
    }

    @Test
    void findsBothFaultsAndAllowsThemForOtherTypes(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("Step.java"), """
                sealed interface Step {
                    record Go(int far) implements Step {}
                    record Stop() implements Step {}

                    static void use(Step step, Object other) {
                        var stop = (Step.Stop) step;
                        int far = switch (step) { case Go(var it) -> it; default -> 0; };
                        switch (step) { case Stop _ -> {} default -> {} }

                        var text = (String) other;
                        switch (step) { case Go _, Stop _ -> {} }
                        switch (other) { case String _ -> {} default -> {} }
                    }
                }
                """);

        assertEquals(
                List.of(
                        "Step.java casts to Stop",
                        "Step.java has a default beside Go",
                        "Step.java has a default beside Stop"),
                faultsIn(directory));
    }

    private static List<String> faultsIn(Path directory) throws IOException {
        Map<String, List<Tree>> files = parse(directory);
        Set<String> variants =
                variantsIn(files.values().stream().flatMap(List::stream).toList());
        List<String> faults = new ArrayList<>();
        files.forEach((file, trees) -> trees.forEach(tree -> faultOf(tree, variants)
                .ifPresent(fault -> faults.add(directory.toAbsolutePath().relativize(Path.of(file)) + " " + fault))));
        return faults;
    }

    private static Set<String> variantsIn(List<Tree> trees) {
        List<ClassTree> types = trees.stream()
                .filter(ClassTree.class::isInstance)
                .map(ClassTree.class::cast)
                .toList();
        Set<String> sealed = types.stream()
                .filter(type -> type.getModifiers().getFlags().contains(Modifier.SEALED))
                .map(type -> type.getSimpleName().toString())
                .collect(Collectors.toSet());
        return types.stream()
                .filter(type -> Stream.concat(
                                Stream.ofNullable(type.getExtendsClause()), type.getImplementsClause().stream())
                        .anyMatch(parent -> sealed.contains(nameOf(parent))))
                .map(type -> type.getSimpleName().toString())
                .collect(Collectors.toSet());
    }

    private static Optional<String> faultOf(Tree tree, Set<String> variants) {
        return switch (tree) {
            case TypeCastTree cast ->
                Optional.of(nameOf(cast.getType())).filter(variants::contains).map("casts to "::concat);
            case SwitchTree statement -> defaultIn(statement.getCases(), variants);
            case SwitchExpressionTree expression -> defaultIn(expression.getCases(), variants);
            default -> Optional.empty();
        };
    }

    private static Optional<String> defaultIn(List<? extends CaseTree> cases, Set<String> variants) {
        List<CaseLabelTree> labels = cases.stream()
                .<CaseLabelTree>flatMap(it -> it.getLabels().stream())
                .toList();
        return labels.stream().noneMatch(DefaultCaseLabelTree.class::isInstance)
                ? Optional.empty()
                : labels.stream()
                        .map(SealedTypesTest::nameOf)
                        .filter(variants::contains)
                        .findFirst()
                        .map("has a default beside "::concat);
    }

    /** The simple name of a type, or of the type in a pattern. */
    private static String nameOf(Tree tree) {
        return switch (tree) {
            case PatternCaseLabelTree label -> nameOf(label.getPattern());
            case BindingPatternTree binding -> nameOf(binding.getVariable().getType());
            case DeconstructionPatternTree record -> nameOf(record.getDeconstructor());
            case ParameterizedTypeTree generic -> nameOf(generic.getType());
            case MemberSelectTree qualified -> qualified.getIdentifier().toString();
            default -> tree.toString();
        };
    }

    /** All nodes of the syntax tree of each file. */
    private static Map<String, List<Tree>> parse(Path directory) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        Map<String, List<Tree>> files = new LinkedHashMap<>();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
                Stream<Path> all = Files.walk(directory.toAbsolutePath())) {
            var sources = manager.getJavaFileObjectsFromPaths(
                    all.filter(it -> it.toString().endsWith(".java")).toList());
            JavacTask task = (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null, sources);
            for (CompilationUnitTree file : task.parse()) {
                files.put(file.getSourceFile().getName(), nodesOf(file));
            }
        }
        return files;
    }

    private static List<Tree> nodesOf(Tree root) {
        List<Tree> nodes = new ArrayList<>();
        new TreeScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
                if (tree != null) {
                    nodes.add(tree);
                }
                return super.scan(tree, null);
            }
        }.scan(root, null);
        return nodes;
    }
}
