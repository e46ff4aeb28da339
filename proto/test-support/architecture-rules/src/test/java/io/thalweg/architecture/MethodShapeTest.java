package io.thalweg.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The limits of every method in the repository. Checkstyle has the same rules, but its parser takes a minute for what
 * the compiler's does in seconds.
 */
@Tag("lint")
final class MethodShapeTest {
    private static final int MOST_LINES = 60;
    private static final int MOST_PARAMETERS = 7;
    /** What is put together once, in one place. */
    private static final int MOST_PARAMETERS_OF_CONSTRUCTOR = 10;

    private static final int MOST_IF_LEVELS = 3;

    @Test
    void shouldHaveShortAndFlatMethodsWithFewParameters() throws IOException {
        List<Path> sources = Checkout.filesEndingIn(".java");

        assertThat(sources).hasSizeGreaterThan(1_000);
        assertThat(findings(sources)).isEmpty();
    }

    @Test
    void shouldReportWhatIsJustAboveALimit(@TempDir Path folder) throws IOException {
        String eight = "int a, int b, int c, int d, int e, int f, int g, int h";
        String source = """
                record Wide(%1$s, int i, int j, int k) {
                    Wide {}
                    Wide(%1$s, long i, long j, long k) { this(a, b, c, d, e, f, g, h, 0, 0, 0); }
                    void many(%1$s) {}
                    void flat() { if (a > 0) if (b > 0) if (c > 0) {} else if (d > 0) {} }
                    void deep() { if (a > 0) if (b > 0) if (c > 0) if (d > 0) {} }
                    void sixty() {%2$s}
                    void longer() {%2$s
                    }
                }
                """.formatted(eight, "\n".repeat(MOST_LINES - 1));

        assertThat(findings(List.of(Files.writeString(folder.resolve("Wide.java"), source))))
                .map(finding -> finding.substring(finding.indexOf("Wide.java")))
                .containsExactly(
                        "Wide.java:3 has 11 parameters",
                        "Wide.java:4 has 8 parameters",
                        "Wide.java:6 has 4 levels of if",
                        "Wide.java:67 has 61 lines");
    }

    private static List<String> findings(List<Path> sources) throws IOException {
        List<String> findings = new ArrayList<>();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree unit : task.parse()) {
                new Limits(unit, positions, findings).scan(unit, 0);
            }
        }
        return findings;
    }

    /** Its argument is the number of if statements around a tree. */
    private static final class Limits extends TreeScanner<@Nullable Void, Integer> {
        private final CompilationUnitTree unit;
        private final SourcePositions positions;
        private final List<String> findings;

        Limits(CompilationUnitTree unit, SourcePositions positions, List<String> findings) {
            this.unit = unit;
            this.positions = positions;
            this.findings = findings;
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, Integer ifs) {
            // A compact constructor is given the components of its record, which stand before it.
            long parameters = method.getParameters().stream()
                    .filter(parameter -> start(parameter) > start(method))
                    .count();
            boolean constructs = method.getReturnType() == null;
            limit(method, parameters, constructs ? MOST_PARAMETERS_OF_CONSTRUCTOR : MOST_PARAMETERS, "parameters");
            Tree body = method.getBody();
            if (body != null) {
                limit(method, line(positions.getEndPosition(unit, body)) - line(start(body)) + 1, MOST_LINES, "lines");
            }
            return super.visitMethod(method, ifs);
        }

        @Override
        public @Nullable Void visitIf(IfTree statement, Integer ifs) {
            limit(statement, ifs + 1, MOST_IF_LEVELS, "levels of if");
            scan(statement.getCondition(), ifs);
            scan(statement.getThenStatement(), ifs + 1);
            return scan(statement.getElseStatement(), statement.getElseStatement() instanceof IfTree ? ifs : ifs + 1);
        }

        private void limit(Tree tree, long has, int most, String what) {
            if (has > most) {
                findings.add(unit.getSourceFile().getName() + ":" + line(start(tree)) + " has " + has + " " + what);
            }
        }

        private long start(Tree tree) {
            return positions.getStartPosition(unit, tree);
        }

        private long line(long position) {
            return unit.getLineMap().getLineNumber(position);
        }
    }
}
