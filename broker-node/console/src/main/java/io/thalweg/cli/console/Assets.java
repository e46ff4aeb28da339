package io.thalweg.cli.console;

import io.thalweg.broker.net.http.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;

/** The files of the page, from the jar. They are the same for everybody and tell nothing of the cluster. */
final class Assets {
    private static final Map<String, String> TYPES = Map.of(
            "index.html", "text/html; charset=utf-8",
            "main.js", "text/javascript; charset=utf-8",
            "main.css", "text/css; charset=utf-8",
            "icon.svg", "image/svg+xml");

    private Assets() {}

    static Answer answer(String path) {
        String name = path.equals("/") ? "index.html" : path.substring("/console/".length());
        String type = TYPES.get(name);
        if (type == null) {
            return Answer.text(404, "no such page\n");
        }
        try (InputStream file = Assets.class.getResourceAsStream(name)) {
            return file == null
                    ? Answer.text(404, "this build does not include " + name + "; build it with Maven\n")
                    : new Answer(200, type, ByteBuffer.wrap(file.readAllBytes()), Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
