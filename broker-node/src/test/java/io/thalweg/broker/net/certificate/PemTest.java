package io.thalweg.broker.net.certificate;

import static io.thalweg.broker.net.certificate.TestCertificates.BROKER;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.fuzzing.FuzzRules;
import io.thalweg.stream.tls.Pem;
import io.thalweg.stream.tls.TlsFileException;
import io.thalweg.stream.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lies here and not beside {@link Pem}, since it takes an authority to make its inputs. */
final class PemTest implements FuzzRules {
    private static final IssuedCertificate OWN = OURS.issue(BROKER);

    @Override
    public List<byte[]> seeds() throws Exception {
        return List.of(
                OWN.certificatePem().getBytes(StandardCharsets.US_ASCII),
                OWN.key().getEncoded(),
                sec1());
    }

    @Override
    public void feed(byte[] input) {
        for (String label : List.of("PRIVATE KEY", "EC PRIVATE KEY")) {
            assertReadOrRefused(() -> Pem.privateKey(pem(label, input), "the input"));
        }
        assertReadOrRefused(() -> Pem.certificates(new String(input, StandardCharsets.ISO_8859_1), "the input"));
    }

    private static void assertReadOrRefused(Reading reading) {
        try {
            reading.run();
        } catch (TlsFileException e) {
            assertThat(e.why()).contains("the input");
        }
    }

    private interface Reading {
        void run() throws TlsFileException;
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\r\n" + Base64.getMimeEncoder().encodeToString(content) + "\r\n-----END "
                + label + "-----\r\n";
    }

    private static byte[] sec1() throws IOException {
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(OWN.key().getEncoded());
        BigInteger secret = ECPrivateKey.getInstance(info.parsePrivateKey()).getKey();
        return new ECPrivateKey(256, secret, info.getPrivateKeyAlgorithm().getParameters()).getEncoded();
    }

    @Test
    void shouldReadAnEcKeyInSec1AndItsCertificateFromOneFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("all.pem"),
                pem("EC PARAMETERS", new byte[3]) + pem("EC PRIVATE KEY", sec1()) + "a comment\n"
                        + OWN.certificatePem());

        assertThat(new TlsFiles(file, file, null).read().chain()).isEqualTo(OWN.chain());
    }

    @Test
    void shouldReadAnRsaKeyInPkcs1AndPkcs8() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1_024);
        PrivateKey key = generator.generateKeyPair().getPrivate();
        byte[] pkcs1 =
                PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();

        assertThat(Pem.privateKey(pem("RSA PRIVATE KEY", pkcs1), "it")).isEqualTo(key);
        assertThat(Pem.privateKey(pem("PRIVATE KEY", key.getEncoded()), "it")).isEqualTo(key);
    }

    @Test
    void shouldSayWhatIsWrongWithAFile() {
        assertThatThrownBy(() -> Pem.privateKey(pem("ENCRYPTED PRIVATE KEY", new byte[9]), "it"))
                .hasMessageContaining("has a password");
        assertThatThrownBy(() -> Pem.privateKey(OWN.certificatePem(), "it")).hasMessageContaining("no private key");
        assertThatThrownBy(() -> Pem.certificates(OWN.keyPem(), "it")).hasMessageContaining("no certificate");
        assertThatThrownBy(() -> Pem.certificates(
                        OWN.certificatePem() + OWN.certificatePem().substring(0, 99), "it"))
                .hasMessageContaining("ends in the middle");
    }

    @Test
    void shouldNameOtherFormatsForCertificatesAndKeys(@TempDir Path folder) throws Exception {
        assertNamed(folder, OWN.certificate().getEncoded(), "a certificate in DER format", "openssl x509");
        assertNamed(folder, OWN.key().getEncoded(), "a private key in DER format", "openssl pkey");
        assertNamed(folder, sec1(), "a private key in DER format", "openssl pkey");
        assertNamed(folder, keystore("PKCS12"), "PKCS#12", "openssl pkcs12");
        assertNamed(folder, keystore("JKS"), "JKS", "keytool");
        assertNamed(folder, keystore("JCEKS"), "JCEKS", "keytool");
        byte[] bundle = CertificateFactory.getInstance("X.509")
                .generateCertPath(OWN.chain())
                .getEncoded("PKCS7");
        assertNamed(folder, bundle, "PKCS#7", "-inform DER");
        assertNamed(folder, pem("PKCS7", bundle).getBytes(StandardCharsets.US_ASCII), "PKCS#7", "-print_certs");
        assertNamed(folder, pem("CERTIFICATE REQUEST", bundle).getBytes(StandardCharsets.US_ASCII), "signing request");
    }

    private static void assertNamed(Path folder, byte[] content, String... words) throws IOException {
        Path file = Files.write(folder.resolve("given"), content);

        assertThatThrownBy(() -> Pem.certificates(file)).hasMessageContainingAll(words);
        assertThatThrownBy(() -> Pem.privateKey(file)).hasMessageContainingAll(words);
    }

    private static byte[] keystore(String type) throws Exception {
        char[] password = "changeit".toCharArray();
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setCertificateEntry("own", OWN.certificate());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, password);
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadPemAsWindowsWritesIt(Charset charset, @TempDir Path folder) throws IOException {
        String text = "\ufeff" + (OWN.certificatePem() + OWN.keyPem()).replace("\n", " \r\n");
        Path file = Files.writeString(folder.resolve("all.pem"), text, charset);

        assertThat(new TlsFiles(file, file, file).read().chain()).isEqualTo(OWN.chain());
    }

    @Test
    void shouldNotTakeAnUnsupportedCurveForAnotherKey(@TempDir Path folder) throws IOException {
        byte[] secp256k1 = new ECPrivateKey(256, BigInteger.TEN, SECObjectIdentifiers.secp256k1).getEncoded();
        Path file =
                Files.writeString(folder.resolve("all.pem"), OWN.certificatePem() + pem("EC PRIVATE KEY", secp256k1));

        assertThatThrownBy(() -> new TlsFiles(file, file, null).read()).hasMessageContaining("not supported");
    }
}
