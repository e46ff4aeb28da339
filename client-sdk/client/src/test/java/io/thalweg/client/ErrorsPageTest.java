package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.harness.ReferenceTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the tables of errors. A cause is the reason's comment in error.proto, or else its Javadoc. */
final class ErrorsPageTest {
    private static final Path PAGE = Path.of("../../docs/errors.md");
    private static final Pattern STATUS = Pattern.compile(" Status ([A-Z_]+)\\.");

    @Test
    void shouldListEveryReason() throws IOException {
        String proto = Files.readString(Path.of("../../proto/src/main/proto/thalweg/v1/error.proto"));
        String source = Files.readString(Path.of("src/main/java/io/thalweg/client/api/ErrorReason.java"));
        List<List<String>> ofBrokers = new ArrayList<>();
        List<List<String>> ofClient = new ArrayList<>();
        for (ErrorReason reason : Arrays.stream(ErrorReason.values())
                .sorted(Comparator.comparing(ErrorReason::name))
                .toList()) {
            String name = "`" + reason + "`";
            String outcome = reason.outcomeUnknown() ? "indefinite" : "definite";
            if (proto.contains("ERROR_REASON_" + reason + " =")) {
                Matcher status = STATUS.matcher(comment(proto, "((?: *//.*\n)+) *ERROR_REASON_" + reason + " ="));
                assertThat(status.find())
                        .as("the comment of %s has the sentence 'Status CODE.'", reason)
                        .isTrue();
                String code = "`" + status.group(1) + "`";
                ofBrokers.add(List.of(name, code, outcome, status.replaceFirst(""), reason.remedy()));
            } else {
                String cause = comment(source, "/\\*\\*([^/]+)\\*/\\s+" + reason + "\\(");
                ofClient.add(List.of(name, outcome, cause, reason.remedy()));
            }
        }

        new ReferenceTable(PAGE, "broker errors", List.of("Reason", "Status", "Outcome", "Cause", "Remedy"))
                .assertCurrent(ofBrokers);
        new ReferenceTable(PAGE, "client errors", List.of("Reason", "Outcome", "Cause", "Remedy"))
                .assertCurrent(ofClient);
    }

    private static String comment(String source, String pattern) {
        Matcher comment = Pattern.compile(pattern).matcher(source);
        assertThat(comment.find()).as("a comment that matches %s", pattern).isTrue();
        return comment.group(1)
                .replaceAll("(^|\n) *(//|\\*)? *", " ")
                .replaceAll("\\{@code ([^}]+)}", "`$1`")
                .strip();
    }
}
