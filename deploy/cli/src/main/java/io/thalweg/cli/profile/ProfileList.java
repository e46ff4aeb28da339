package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.connection.ProfileFile;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code thalweg profile list}. */
@Command(name = "list", description = "List profiles, sorted by name.")
final class ProfileList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Spec
    private @Nullable CommandSpec command;

    ProfileList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Invocation invocation = Invocation.of(command);
        String current = invocation.profiles().current();
        List<Object> json = new ArrayList<>();
        Table table = Table.of("NAME", "CURRENT", "BOOTSTRAP", "TLS", "CREDENTIAL");
        for (ProfileFile file : invocation.profiles().all()) {
            boolean isCurrent = file.name().equals(current);
            var entry = Json.object("name", file.name(), "file", file.path().toString(), "current", isCurrent);
            json.add(entry);
            try {
                Profile profile = file.read();
                entry.put("values", profile.values());
                table.row(
                        file.name(),
                        Words.yesOrNo(isCurrent),
                        profile.values().get(Profile.BOOTSTRAP),
                        Words.yesOrNo(profile.tls().isPresent()),
                        credential(profile));
            } catch (ThalwegException e) {
                entry.put("error", e.getMessage());
                table.row(file.name(), Words.yesOrNo(isCurrent), "", "", e.getMessage());
            }
        }
        output.print(terminal, () -> json, table::text);
        ProfileUse.noteVariables(invocation);
        return 0;
    }

    private static String credential(Profile profile) {
        String user = profile.values().get(Profile.USER);
        return profile.credentials().map(Credentials::toString).orElse(user == null ? "" : "the password of " + user);
    }
}
