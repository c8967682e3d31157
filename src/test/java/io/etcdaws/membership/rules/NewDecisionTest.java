package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.util.JavacTask;
import io.etcdaws.membership.rules.decision.Decision;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the compiler makes the gate, the pause and the executor decide about a new kind of decision. */
class NewDecisionTest {
    private static final Path SOURCES = Path.of("src/main/java/io/etcdaws/membership");

    private static final List<String> DISPATCHERS =
            List.of("round/DecisionExecutor.java", "rules/StartGate.java", "rules/change/PauseRules.java");

    @ParameterizedTest
    @ValueSource(classes = {Decision.class, Decision.AboutPeersFile.class, Decision.Waiting.class})
    void aNewKindDoesNotCompile(Class<?> parent) throws IOException {
        String source = Files.readString(SOURCES.resolve("rules/decision/Decision.java"));
        String added =
                "record Added(DecisionReason reason, String summary) implements " + parent.getSimpleName() + " {}";

        Set<String> failing = findIncompleteSwitches(source.substring(0, source.lastIndexOf('}')) + added + "}");

        assertEquals(Set.of("DecisionExecutor.java", "PauseRules.java", "StartGate.java"), failing);
    }

    /** Compiles the three classes against this source of {@link Decision}, and returns those with a switch that lacks a case. */
    private static Set<String> findIncompleteSwitches(String decision) throws IOException {
        List<JavaFileObject> sources = new ArrayList<>();
        sources.add(SimpleJavaFileObject.forSource(URI.create("string:///Decision.java"), decision));
        for (String file : DISPATCHERS) {
            sources.add(SimpleJavaFileObject.forSource(
                    URI.create("string:///" + file), Files.readString(SOURCES.resolve(file))));
        }
        var errors = new DiagnosticCollector<JavaFileObject>();
        // Otherwise the compiler stops after the first class with an error.
        var options = List.of("-proc:none", "--should-stop=ifError=FLOW");
        var task = (JavacTask) ToolProvider.getSystemJavaCompiler().getTask(null, null, errors, options, null, sources);
        task.analyze();
        return errors.getDiagnostics().stream()
                .filter(error -> error.getCode().startsWith("compiler.err.not.exhaustive"))
                .map(error -> Path.of(error.getSource().getName()).getFileName().toString())
                .collect(Collectors.toSet());
    }
}
