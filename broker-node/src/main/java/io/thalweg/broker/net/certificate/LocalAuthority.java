package io.thalweg.broker.net.certificate;

import io.thalweg.broker.net.certificate.CertificateRequest.Usage;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate authority for local clusters, tests, and teams that have none. Keys are ECDSA P-256. Thread-safe. */
public final class LocalAuthority {
    private static final Duration USUAL_LIFE = Duration.ofDays(3_650);
    private static final int SERIAL_BITS = 127;

    private final IssuedCertificate own;

    /** An authority that exists: read from files, or issued by another one. */
    public LocalAuthority(IssuedCertificate own) {
        if (own.certificate().getBasicConstraints() < 0) {
            throw new IllegalArgumentException(own.certificate().getSubjectX500Principal()
                    + " is not a CA: specify the certificate and key of a CA");
        }
        this.own = own;
    }

    /** A new authority for ten years. */
    public static LocalAuthority create(String commonName) {
        return create(
                CertificateRequest.of(commonName, List.of(), Usage.AUTHORITY).validFor(USUAL_LIFE));
    }

    /** A new authority that signs itself. */
    public static LocalAuthority create(CertificateRequest request) {
        KeyPair keys = newKeys();
        X509Certificate certificate = sign(request, keys.getPublic(), null, keys.getPrivate());
        return new LocalAuthority(new IssuedCertificate(List.of(certificate), keys.getPrivate()));
    }

    /** Its certificate and key. */
    public IssuedCertificate own() {
        return own;
    }

    /** What those who trust it put into their file of authorities. */
    public String certificatePem() {
        return IssuedCertificate.pem(own.certificate());
    }

    /** Issues a certificate for a new key. */
    public IssuedCertificate issue(CertificateRequest request) {
        return issue(request, newKeys());
    }

    /** Issues a certificate for a given key. */
    public IssuedCertificate issue(CertificateRequest request, KeyPair keys) {
        X509Certificate certificate = sign(request, keys.getPublic(), own.certificate(), own.key());
        Stream<X509Certificate> intermediates = own.chain().stream()
                .filter(link -> !link.getSubjectX500Principal().equals(link.getIssuerX500Principal()));
        return new IssuedCertificate(
                Stream.concat(Stream.of(certificate), intermediates).toList(), keys.getPrivate());
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot make ECDSA keys", e);
        }
    }

    private static X509Certificate sign(
            CertificateRequest request, PublicKey key, @Nullable X509Certificate issuer, PrivateKey issuerKey) {
        X500Principal subject = new X500Principal(request.subject());
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuer == null ? subject : issuer.getSubjectX500Principal(),
                new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(0),
                Date.from(request.notBefore()),
                Date.from(request.notAfter()),
                subject,
                key);
        try {
            addKeyIds(builder, key, issuer);
            addUsage(builder, request.usage());
            if (!request.names().isEmpty()) {
                GeneralName[] names =
                        request.names().stream().map(LocalAuthority::name).toArray(GeneralName[]::new);
                builder.addExtension(
                        Extension.subjectAlternativeName, request.subject().isEmpty(), new GeneralNames(names));
            }
            String algorithm = issuerKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(issuerKey)));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new IllegalArgumentException("cannot issue a certificate for " + subject + ": " + e.getMessage(), e);
        }
    }

    /** They tell two authorities of one name apart while one replaces the other. */
    private static void addKeyIds(X509v3CertificateBuilder builder, PublicKey key, @Nullable X509Certificate issuer)
            throws GeneralSecurityException, IOException {
        JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
        builder.addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(key));
        if (issuer != null) {
            byte[] id = ids.createAuthorityKeyIdentifier(issuer).getKeyIdentifierOctets();
            builder.addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(id));
        }
    }

    private static void addUsage(X509v3CertificateBuilder builder, Usage usage) throws IOException {
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(usage == Usage.AUTHORITY));
        if (usage == Usage.AUTHORITY) {
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return;
        }
        List<KeyPurposeId> purposes = new ArrayList<>();
        if (usage != Usage.CLIENT) {
            purposes.add(KeyPurposeId.id_kp_serverAuth);
        }
        if (usage != Usage.SERVER) {
            purposes.add(KeyPurposeId.id_kp_clientAuth);
        }
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(
                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
    }

    private static GeneralName name(String name) {
        if (CertificateNames.isAddress(name)) {
            return new GeneralName(GeneralName.iPAddress, name);
        }
        return new GeneralName(name.contains(":") ? GeneralName.uniformResourceIdentifier : GeneralName.dNSName, name);
    }
}
