package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.ExportedAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** ACLs and quotas for the subject of a certificate, on a broker that names clients by their common name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IneffectiveAccessIT {
    private static final String FILE = """
            acls:
              - {user: 'CN=%1$s', topic: payroll, deny: [write]}
            quotas:
              - {user: 'CN=%1$s', produce: 1MiB}
            """;

    private final CopiedCluster cluster;
    private final AccessAdmin access;
    private final Shell shell;

    IneffectiveAccessIT(@TempDir Path home) {
        cluster = new CopiedCluster(home.resolve("c"));
        access = cluster.client().access();
        shell = new Shell(home);
        shell.export("THALWEG_PROFILE", cluster.name());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private CommandRun apply(String file) {
        return shell.piped(file, "apply -f - --yes");
    }

    @Test
    void shouldRejectNewEntriesUnlessTheFileCreatesTheirUser() {
        String file = FILE.formatted("new");

        shell.run("acl deny CN=new --topic payroll --producer").ended(4, "tls.user = dn");
        shell.run("quota set CN=new --produce 1MiB").ended(4, "tls.user = dn");
        apply(file).ended(4, "nothing was changed", ":2: the user 'CN=new'", ":4: the user 'CN=new'");
        assertThat(access.listRules("CN=new").join()).isEmpty();

        apply(file + "users: [{name: 'CN=new'}]").ended(0, "3 changes applied");
    }

    @Test
    void shouldNoteThatCopiedAclsOnTheClusterCanPermitTheLists() {
        List<AccessRule> allow = List.of(AccessRule.allow("viewer", Operation.DESCRIBE, Resource.cluster()));
        access.addRules(allow).join();
        List<String> notes = new ArrayList<>();

        TargetAccess.copy(cluster.client(), cluster.client().copying().exportAccess(), notes::add);
        access.removeRules(allow).join();

        assertThat(notes).anyMatch(note -> note.contains("access.listing = superusers"));
    }

    @Test
    void shouldReportAndCopyStoredEntries() {
        AccessRule deny = AccessRule.deny("CN=old", Operation.WRITE, Resource.topic("payroll"));
        Copying copying = cluster.client().copying();
        apply(FILE.formatted("old") + "users: [{name: 'CN=old'}]").ended(0);
        // As a backup of an earlier release has it.
        ExportedAccess backup = TargetAccess.encode(
                AccessMode.ENFORCE,
                TargetAccess.decode(copying.exportAccess()).toBuilder()
                        .clearUsers()
                        .build());
        access.deleteUser("CN=old").join();
        access.removeRules(List.of(deny)).join();
        ExportedAccess without = copying.exportAccess();
        List<String> notes = new ArrayList<>();

        TargetAccess.copy(cluster.client(), backup, notes::add);

        assertThat(notes).hasSize(2).allMatch(note -> note.contains("has no effect: the user 'CN=old'"));
        shell.ok("acl list", "the ACL `CN=old deny write topic:payroll` has no effect", "tls.user = dn");
        shell.run("acl test CN=old write topic:payroll").ended(4, "has no effect");
        shell.ok("quota list", "the quota of CN=old has no effect");
        apply(FILE.formatted("old")).ended(0, "no changes", "has no effect");
        String exported = shell.ok("export", "has no effect").out();
        shell.piped(exported, "apply -f - --yes --prune acls,quotas").ended(0, "no changes");

        ExportedAccess with = copying.exportAccess();
        copying.replaceAccess(with, without);
        assertThat(access.listRules("CN=old").join()).isEmpty();
        copying.replaceAccess(without, with);
        assertThat(copying.exportAccess()).isEqualTo(with);
    }
}
