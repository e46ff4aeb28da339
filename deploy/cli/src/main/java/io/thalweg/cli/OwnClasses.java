package io.thalweg.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** The classes in the product's jars on the class path. */
final class OwnClasses {
    private static final String SUFFIX = ".class";

    private OwnClasses() {}

    /** Loads all of them, without running their initializers. */
    static void load() throws IOException, ClassNotFoundException {
        for (String element : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (Path.of(element).getFileName().toString().startsWith("thalweg-")) {
                try (var jar = new JarFile(element)) {
                    for (JarEntry entry : Collections.list(jar.entries())) {
                        load(entry.getName());
                    }
                }
            }
        }
    }

    private static void load(String file) throws ClassNotFoundException {
        if (file.startsWith("io/thalweg/") && file.endsWith(SUFFIX)) {
            String name = file.substring(0, file.length() - SUFFIX.length()).replace('/', '.');
            try {
                Class.forName(name, false, OwnClasses.class.getClassLoader());
            } catch (NoClassDefFoundError optional) {
                // The client has adapters to libraries that only applications bring, such as OpenTelemetry.
            }
        }
    }
}
