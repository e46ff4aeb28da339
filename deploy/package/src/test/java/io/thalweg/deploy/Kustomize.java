package io.thalweg.deploy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The kustomize of {@code kubectl}, where it is installed; needs no cluster. */
public final class Kustomize {

    private Kustomize() {}

    public static boolean isInstalled() {
        return Program.isInstalled("kubectl");
    }

    /** Returns the objects that would be applied. */
    public static List<JsonNode> render(Path folder) throws IOException, InterruptedException {
        return new StrictYaml()
                .trees(Program.run("kubectl", "kustomize", folder.toString()).succeeded());
    }
}
