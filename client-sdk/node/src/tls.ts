import { createPrivateKey, X509Certificate } from 'node:crypto';

/** The contents of a PEM file, not its path. */
export type Pem = string | Uint8Array;

export interface TlsOptions {
  /** The CAs to trust. By default, those of Node.js. */
  ca?: Pem;
  /** The former name of `ca`. */
  authorities?: Pem;
  /** A client certificate, followed by its chain. Needs `key`. */
  certificate?: Pem;
  key?: Pem;
}

const NAMES = ['ca', 'authorities', 'certificate', 'key'];

/** Checks the options now: gRPC would report a mistake as a lost connection, after the whole timeout. */
export function readTls(tls: TlsOptions): { ca?: Buffer; certificate?: Buffer; key?: Buffer } {
  const unknown = Object.keys(tls).find((name) => !NAMES.includes(name));
  if (unknown) throw new TypeError(`tls.${unknown} is unknown; the options are ca, certificate and key`);
  if (tls.ca != null && tls.authorities != null) throw new TypeError('set tls.ca or tls.authorities, not both');
  const ca = pem('ca', tls.ca ?? tls.authorities, 'CERTIFICATE');
  const certificate = pem('certificate', tls.certificate, 'CERTIFICATE');
  const key = pem('key', tls.key, 'PRIVATE KEY');
  if (!certificate !== !key) throw new TypeError('tls.certificate and tls.key must be set together');
  if (key?.includes('ENCRYPTED')) throw new TypeError('tls.key has a password; remove it with openssl pkey');
  if (certificate && key && !new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key))) {
    throw new TypeError('tls.key does not belong to the first certificate in tls.certificate');
  }
  return { ca, certificate, key };
}

function pem(name: string, value: Pem | undefined, label: string): Buffer | undefined {
  if (value == null) return undefined;
  if (typeof value !== 'string' && !(value instanceof Uint8Array)) {
    throw new TypeError(`tls.${name} must be a string or a Buffer`);
  }
  const bytes = Buffer.from(value);
  // Windows PowerShell redirects output as UTF-16 with a byte order mark.
  const text = bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'utf8').replaceAll('\ufeff', '');
  if (text.includes(`${label}-----`)) return Buffer.from(text);
  throw new TypeError(`tls.${name} contains no ${label.toLowerCase()} in PEM format: ${remedy(bytes)}`);
}

/** DER starts with an ASN.1 sequence, and in PKCS#12 its first field is the version 3. */
function remedy(bytes: Buffer): string {
  if (bytes[0] !== 0x30) return 'pass the contents of a PEM file, not its path';
  const fields = bytes.subarray(2 + Math.max(0, (bytes[1] ?? 0) - 0x80));
  return fields.toString('hex', 0, 3) === '020103'
    ? 'it is a PKCS#12 keystore; extract PEM files with openssl pkcs12 -nodes'
    : 'it is in DER format; convert it with openssl x509 -inform DER, or a key with openssl pkey -inform DER';
}
