package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.CompoundAssignmentTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeMirror;
import javax.lang.model.util.ElementFilter;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java prints five seconds as PT5S, which no operator has typed. A message needs {@code ObservationText.duration}. */
@Tag("thorough")
class PrintedDurationsTest {
    /** These turn each argument of the type Object into text. */
    private static final Set<String> PRINTERS = Set.of(
            "append",
            "format",
            "formatted",
            "print",
            "printf",
            "println",
            "toString",
            "valueOf",
            "log",
            "trace",
            "debug",
            "info",
            "warn",
            "error");

    @Test
    void noMessageHasADurationInIsoForm() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            assertEquals(
                    List.of(),
                    printedIn(
                            files.filter(it -> it.toString().endsWith(".java")).toList()));
        }
    }

    @Test
    void findsEachWayToPrintADurationButNoOtherUse(@TempDir Path directory) throws IOException {
        Path sample = Files.writeString(directory.resolve("Sample.java"), """
                import java.time.Duration;
                import java.util.Optional;

                class Sample {
                    void print(Duration a, Optional<Duration> b, String text, org.slf4j.Logger log) {
                        text = "after " + a;
                        text += a.plus(a);
                        text = "%s".formatted(b);
                        text = b.get().toString();
                        text = b.map(Duration::toString).orElse(a.toSeconds() + " s");
                        log.info("{} of {}", a.abs(), text);
                        text = "" + new Plain(a) + new Worded(a);
                        java.util.List.of(a).equals(b);
                    }

                    record Plain(Duration limit) {}

                    record Worded(Duration limit) {
                        public String toString() {
                            return limit.toSeconds() + " s";
                        }
                    }
                }
                """);

        assertEquals(
                Stream.of(
                                "6: a",
                                "7: a.plus(a)",
                                "8: b",
                                "9: b.get()",
                                "10: Duration",
                                "11: a.abs()",
                                "12: new Plain(a)")
                        .map(it -> sample + ":" + it)
                        .toList(),
                printedIn(List.of(sample)));
    }

    private static List<String> printedIn(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> said = new DiagnosticCollector<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, said, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            Iterable<? extends CompilationUnitTree> units = task.parse();
            task.analyze();
            assertEquals(
                    List.of(),
                    said.getDiagnostics().stream()
                            .filter(it -> it.getKind() == Diagnostic.Kind.ERROR)
                            .toList());
            PrintFinder finder = new PrintFinder(Trees.instance(task));
            units.forEach(unit -> finder.scan(unit, null));
            return finder.found;
        }
    }

    private static final class PrintFinder extends TreePathScanner<@Nullable Void, @Nullable Void> {
        private final Trees trees;
        private final List<String> found = new ArrayList<>();

        PrintFinder(Trees trees) {
            this.trees = trees;
        }

        /** The report of a bug may dump any state. */
        @Override
        public @Nullable Void visitNewClass(NewClassTree tree, @Nullable Void nothing) {
            return tree.getIdentifier().toString().equals("IllegalStateException")
                    ? null
                    : super.visitNewClass(tree, null);
        }

        @Override
        public @Nullable Void visitBinary(BinaryTree tree, @Nullable Void nothing) {
            if (tree.getKind() == Tree.Kind.PLUS) {
                check(tree.getLeftOperand());
                check(tree.getRightOperand());
            }
            return super.visitBinary(tree, null);
        }

        @Override
        public @Nullable Void visitCompoundAssignment(CompoundAssignmentTree tree, @Nullable Void nothing) {
            check(tree.getExpression());
            return super.visitCompoundAssignment(tree, null);
        }

        @Override
        public @Nullable Void visitMemberReference(MemberReferenceTree tree, @Nullable Void nothing) {
            if (tree.getName().contentEquals("toString")) {
                check(tree.getQualifierExpression());
            }
            return super.visitMemberReference(tree, null);
        }

        @Override
        public @Nullable Void visitMethodInvocation(MethodInvocationTree tree, @Nullable Void nothing) {
            if (trees.getElement(getCurrentPath()) instanceof ExecutableElement method
                    && PRINTERS.contains(method.getSimpleName().toString())) {
                if (method.toString().contains("java.lang.Object")) {
                    tree.getArguments().forEach(this::check);
                } else if (method.toString().equals("toString()")
                        && tree.getMethodSelect() instanceof MemberSelectTree call) {
                    check(call.getExpression());
                }
            }
            return super.visitMethodInvocation(tree, null);
        }

        private void check(ExpressionTree printed) {
            if (hasDuration(trees.getTypeMirror(new TreePath(getCurrentPath(), printed)), new HashSet<>())) {
                CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
                long line = unit.getLineMap()
                        .getLineNumber(trees.getSourcePositions().getStartPosition(unit, printed));
                found.add(unit.getSourceFile().getName() + ":" + line + ": " + printed);
            }
        }

        /** A container prints its elements, and a record without its own text prints its components. */
        private boolean hasDuration(@Nullable TypeMirror type, Set<Element> visited) {
            if (!(type instanceof DeclaredType declared && declared.asElement() instanceof TypeElement element)) {
                return false;
            }
            boolean hasOwnText = ElementFilter.methodsIn(element.getEnclosedElements()).stream()
                    .anyMatch(it -> it.toString().equals("toString()") && trees.getTree(it) != null);
            Stream<TypeMirror> components = hasOwnText || !visited.add(element)
                    ? Stream.empty()
                    : element.getRecordComponents().stream().map(Element::asType);
            return element.getQualifiedName().contentEquals("java.time.Duration")
                    || Stream.concat(declared.getTypeArguments().stream(), components)
                            .anyMatch(it -> hasDuration(it, visited));
        }
    }
}
