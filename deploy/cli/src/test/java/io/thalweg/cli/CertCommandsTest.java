package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code cert create} makes, and what {@code cert check} says of it. */
final class CertCommandsTest {
    private final Path home;
    private final Shell shell;

    CertCommandsTest(@TempDir Path home) {
        this.home = home;
        shell = new Shell(home);
        shell.ok("cert create ca --dir ~ --expires 30d");
        shell.ok("cert create broker b1 --dir ~ --host b1.example,192.0.2.1,::1");
    }

    @Test
    void shouldMakeBrokersThatKnowEachOther() throws IOException {
        shell.ok("cert create broker b2 --dir ~ --host b2.example");

        CommandRun check = shell.ok("cert check ~/b1.crt --key ~/b1.key --ca ~/ca.crt --peer ~/b2.crt"
                + " --host b1.example,192.0.2.1,[::1]");

        assertThat(check.lines()).endsWith("valid");
        assertThat(List.of(shell.mode("ca.key"), shell.mode("b1.key"))).containsOnly("rw-------");
    }

    @Test
    void shouldMakeClientsThatAreNoBrokers() {
        shell.ok("cert create client User:shop/a --dir ~", "CN=shop/a");

        shell.ok("cert check ~/shop_a.crt --client", "not checked: --key, --ca");
        shell.run("cert check ~/b1.crt --peer ~/shop_a.crt").ended(1, "would not accept");
    }

    @Test
    void shouldTellAllProblemsAtOnce() {
        shell.ok("cert create ca --dir ~/other");

        shell.run("cert check ~/b1.crt --key ~/ca.key --ca ~/other/ca.crt --host b9 --min-validity 31d")
                .ended(1, "does not belong", "not accepted", "does not cover b9", "expires at");
        shell.run("cert check ~/missing -o json").ended(1, "\"valid\":false");
    }

    @Test
    void shouldSuggestTheExistingCaBeforeANewOne() {
        shell.run("cert create broker b2 --dir ~/wrong --host b2.example")
                .ended(3, "AUTHORITY_NOT_FOUND", "try: specify the directory of the cluster's CA");
    }

    @Test
    void shouldNeverOverwriteTheAuthority() throws IOException {
        String key = Files.readString(home.resolve("ca.key"));

        shell.run("cert create ca --dir ~").ended(4, "FILE_EXISTS");
        shell.run("cert create client ca --dir ~ --replace").ended(2);

        assertThat(home.resolve("ca.key")).hasContent(key);
    }

    @Test
    void shouldRenewOnlyWhenTold() {
        shell.run("cert create broker b1 --dir ~ --host new").ended(4, "--replace");
        shell.ok("cert create broker b1 --dir ~ --host new --replace");
        shell.ok("cert check ~/b1.crt --key ~/b1.key --host new");
    }
}
