package io.thalweg.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A test leaves CI only through {@code ReleaseOnly} with a reason. */
final class TestLevelsTest {
    private static final Pattern WITHOUT_REASON =
            Pattern.compile("(?m)^ *@(Tag\\(\"(release|long)\"\\)|ReleaseOnly\\(\" *\"\\))");

    @Test
    void shouldGiveAReasonForEachTestThatCiDoesNotRun() throws IOException {
        for (Path source : Checkout.filesEndingIn(".java")) {
            if (!source.endsWith("ReleaseOnly.java")) {
                assertThat(WITHOUT_REASON.matcher(Files.readString(source)).find())
                        .as("%s opts out of CI without a reason", source)
                        .isFalse();
            }
        }
    }
}
