package io.thalweg.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.broker.net.certificate.CertificateNames;
import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Everything that one host needs to run its broker: a zip file with a fixed set of text files. Contains secrets. */
final class Bundle {
    static final String SETTINGS = "server.properties";
    static final String CERTIFICATE = "broker.crt";
    static final String KEY = "broker.key";
    static final String CA = "ca.crt";
    static final String ADMIN_SECRET = "admin.secret";
    static final String PROFILE = "admin.properties";

    private static final List<String> NAMES = List.of(SETTINGS, CERTIFICATE, KEY, CA, ADMIN_SECRET, PROFILE);
    private static final int MAX_ENTRY_BYTES = 1 << 20;

    private final Map<String, String> files;

    Bundle(Map<String, String> files) {
        this.files = Map.copyOf(files);
    }

    /** Reads the whole file and verifies its checksums and the validity period of its certificate. */
    static Bundle read(Path file) {
        Map<String, String> files = new HashMap<>();
        try (var zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!NAMES.contains(entry.getName())) {
                    throw damaged(file, "it contains the unknown file " + entry.getName());
                }
                byte[] content = zip.readNBytes(MAX_ENTRY_BYTES + 1);
                if (content.length > MAX_ENTRY_BYTES) {
                    throw damaged(file, entry.getName() + " is larger than " + MAX_ENTRY_BYTES + " bytes");
                }
                files.put(entry.getName(), new String(content, UTF_8));
            }
        } catch (ZipException | EOFException | IllegalArgumentException e) {
            throw damaged(file, "it is damaged or truncated");
        } catch (IOException e) {
            throw FileFailure.reading(file, e);
        }
        for (String name : NAMES) {
            if (!files.containsKey(name)) {
                throw damaged(file, "it does not contain " + name);
            }
        }
        var bundle = new Bundle(files);
        bundle.requireValidCertificate(file);
        return bundle;
    }

    /** A broker cannot start with a certificate that has expired, so an old bundle must not replace a current one. */
    private void requireValidCertificate(Path file) {
        X509Certificate certificate;
        try {
            certificate = parse(text(CERTIFICATE));
        } catch (CertificateException e) {
            throw damaged(file, CERTIFICATE + " is not a certificate");
        }
        try {
            certificate.checkValidity();
        } catch (CertificateException e) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "INVALID_BUNDLE",
                    "the certificate in " + file + " is valid only from "
                            + certificate.getNotBefore().toInstant() + " to "
                            + certificate.getNotAfter().toInstant(),
                    "check the clock of this host, or write a new bundle with `thalweg cluster bundle`");
        }
    }

    /** The names in a PEM certificate; none if it is damaged. */
    static CertificateNames namesIn(String pem) {
        try {
            return CertificateNames.of(parse(pem));
        } catch (CertificateException e) {
            return new CertificateNames(List.of(), List.of(), List.of());
        }
    }

    private static X509Certificate parse(String pem) throws CertificateException {
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)));
    }

    /** Writes or replaces the file, which only its owner can read. */
    void write(Path file) {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            for (String name : NAMES) {
                zip.putNextEntry(new ZipEntry(name));
                zip.write(text(name).getBytes(UTF_8));
            }
        } catch (IOException e) {
            throw FileFailure.writing(file, e);
        }
        PrivateFiles.write(file, bytes.toByteArray());
    }

    String text(String name) {
        return Objects.requireNonNull(files.get(name), name);
    }

    /** The settings of the broker, without the paths that depend on the installation. */
    Map<String, String> settings() {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text(SETTINGS)));
        } catch (IOException e) {
            throw new IllegalStateException("reading a string cannot fail", e);
        }
        Map<String, String> settings = new TreeMap<>();
        properties.forEach((key, value) -> settings.put(key.toString(), value.toString()));
        return settings;
    }

    private static CommandFailure damaged(Path file, String why) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "INVALID_BUNDLE",
                file + " is not a valid bundle: " + why,
                "copy this host's bundle from the directory that `thalweg cluster init` wrote");
    }
}
