package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** When the chart's Jobs run, and what their scripts do with the output of the command line. */
final class ChartHooksTest {
    @TempDir
    private Path folder;

    @BeforeAll
    static void requireHelm() {
        assumeTrue(Program.isInstalled("helm"), "helm is not installed");
    }

    @Test
    void shouldRunInTheWaveOfTheBrokers() throws Exception {
        RenderedOverlay release = render("tiering.s3Url=s3://a", Helm.WITH_HOOKS);

        for (String name : List.of("thalweg-apply", "thalweg-tiering")) {
            JsonNode annotations = release.object("Job", name).at("/metadata/annotations");
            assertThat(annotations.get("helm.sh/hook").stringValue()).isEqualTo("post-install,post-upgrade");
            assertThat(annotations.get("argocd.argoproj.io/hook").stringValue()).isEqualTo("Sync");
            assertThat(annotations.get("argocd.argoproj.io/sync-wave").stringValue())
                    .isEqualTo("0");
        }
        assertThat(release.objects())
                .map(object -> object.at("/metadata/namespace").asString())
                .containsOnly("logs");
    }

    @Test
    void shouldGiveKubectlANewJobEvenForAnEarlierDocument() throws Exception {
        assertThat(jobName("apply.document=a")).isNotEqualTo(jobName("apply.document=a"));
        assertThat(jobName("jobs.runId=1"))
                .isEqualTo(jobName("jobs.runId=1"))
                .isNotIn(jobName("jobs.runId=2"), jobName("jobs.runId=1,apply.document=b"));
    }

    @Test
    void shouldApplyWithABrokerDownUnlessALaterJobExists() throws Exception {
        RenderedOverlay release = render("replicas=3", "--skip-tests");
        JsonNode job = release.objects("Job").get(0);
        String oneDown = "{\"brokers\":3,\"activeBrokers\":2}";
        Files.writeString(
                folder.resolve("checksum"),
                release.object("ConfigMap", "thalweg-apply")
                        .at("/data/checksum")
                        .stringValue());

        assertThat(run(job, oneDown, 5).succeeded()).startsWith("thalweg apply -f");
        assertThat(run(job, "{\"brokers\":2,\"activeBrokers\":2}", 0).out()).startsWith("Waiting");

        Files.writeString(folder.resolve("checksum"), "later");
        assertThat(run(job, oneDown, 5).out()).contains("superseded").doesNotContain("thalweg apply");
    }

    @Test
    void shouldRollBackAccessFirstAndKeepRecords() throws Exception {
        RenderedOverlay release = render("replicas=3", Helm.WITH_HOOKS);
        JsonNode job = release.object("Job", "thalweg-revert");
        Files.writeString(
                folder.resolve("checksum"),
                release.object("ConfigMap", "thalweg-apply")
                        .at("/data/checksum")
                        .stringValue());
        JsonNode undone = render("apply.document=b", Helm.WITH_HOOKS).object("Job", "thalweg-apply");
        String health = "{\"brokers\":3}";

        assertThat(job.findValuesAsString("helm.sh/hook")).containsExactly("post-rollback");
        assertThat(run(job, health, 0).succeeded())
                .containsSubsequence("--yes --access-only\n", "--yes --keep-records\n");
        assertThat(run(undone, health, 0).out()).contains("superseded");
    }

    @Test
    void shouldRejectARollbackOnlyIfItRemovesARegisteredBroker() throws Exception {
        JsonNode job = render("replicas=3", Helm.WITH_HOOKS).object("Job", "thalweg-rollback");

        Program rejected = run(job, "[{\"id\":3},{\"id\":10}]", 0);

        assertThat(rejected.exitCode()).isOne();
        assertThat(rejected.out()).contains("thalweg broker decommission 10");
        assertThat(run(job, "[{\"id\":1},{\"id\":3}]", 0).succeeded()).isEmpty();
        assertThat(run(job, "", 6).succeeded()).contains("may be the repair");
    }

    /** Runs a Job's script up to its first wait. Queries have the given result, and other commands are printed. */
    private Program run(JsonNode job, String output, int exitCode) throws Exception {
        String script = job.at("/spec/template/spec/containers/0/command/2").stringValue();
        return Program.run(
                "bash", "-euc", """
                thalweg() { if [ "$2" = -f ]; then echo "$@"; else echo '%s'; return %d; fi; }
                sleep() { exit 1; }
                exec() { echo "$@"; }
                %s
                """.formatted(output, exitCode, script.replace("/apply/", "'" + folder + "'/")));
    }

    private String jobName(String values) throws Exception {
        return render(values, "--skip-tests")
                .objects("Job")
                .get(0)
                .at("/metadata/name")
                .stringValue();
    }

    private RenderedOverlay render(String values, String option) throws Exception {
        return new RenderedOverlay(
                folder, Helm.render("thalweg", "--namespace=logs", "--set=apply.document=a," + values, option));
    }
}
