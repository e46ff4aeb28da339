package io.thalweg.cli.connection;

import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.client.api.security.Profile;
import io.thalweg.codec.file.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The folder of named profiles: {@code NAME.properties} each, and the name of the current one in {@code current}. */
public final class ProfileStore {
    /** In place of a name: no profile. */
    public static final String NONE = "none";

    private static final String CURRENT = "current";

    private final @Nullable Path folder;

    ProfileStore(@Nullable Path folder) {
        this.folder = folder;
    }

    /** The profile of that name, whether it exists or not. */
    public ProfileFile named(String name) {
        if (name.equals(NONE) || name.contains(ProfileFile.SUFFIX)) {
            throw new IllegalArgumentException("invalid profile name '" + name + "'");
        }
        return new ProfileFile(name, Profile.fileOf(folder(), name));
    }

    /** The profile that {@code --profile} means: a file, a name, or null for none. */
    public @Nullable ProfileFile find(String nameOrFile) {
        if (nameOrFile.contains("/") || nameOrFile.endsWith(ProfileFile.SUFFIX)) {
            return new ProfileFile(nameOrFile, Path.of(nameOrFile));
        }
        return nameOrFile.equals(NONE) ? null : named(nameOrFile);
    }

    /** In order of their names. */
    public List<ProfileFile> all() {
        if (folder == null || !Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ProfileFile.SUFFIX))
                    .map(file -> new ProfileFile(file.getFileName().toString().replace(ProfileFile.SUFFIX, ""), file))
                    .filter(ProfileFile::exists)
                    .sorted(Comparator.comparing(ProfileFile::name))
                    .toList();
        } catch (IOException e) {
            throw FileFailure.reading(folder, e);
        }
    }

    /** The name of the current profile, or {@link #NONE}. */
    public String current() {
        if (folder == null || !Files.exists(folder.resolve(CURRENT))) {
            return NONE;
        }
        try {
            String name = TextFiles.decode(Files.readAllBytes(folder.resolve(CURRENT)))
                    .strip();
            return name.isEmpty() ? NONE : name;
        } catch (IOException e) {
            throw FileFailure.reading(folder.resolve(CURRENT), e);
        }
    }

    /** Makes it the current one, if it can be read; takes {@link #NONE}, too. */
    public void use(String name) {
        if (name.equals(NONE)) {
            PrivateFiles.delete(folder().resolve(CURRENT));
        } else {
            named(name).read();
            PrivateFiles.write(folder().resolve(CURRENT), name + "\n");
        }
    }

    /** Deletes the profile and the token of its log-in. Other files that it names are the user's. */
    public void delete(String name) {
        ProfileFile profile = named(name);
        profile.requireExists();
        if (current().equals(name)) {
            use(NONE);
        }
        profile.deleteLogin();
        PrivateFiles.delete(profile.path());
    }

    private Path folder() {
        if (folder == null) {
            throw new IllegalArgumentException("cannot locate the profile directory: set THALWEG_PROFILE_DIR or HOME");
        }
        return folder;
    }
}
