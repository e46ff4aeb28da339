import assert from 'node:assert/strict';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { rootCertificates } from 'node:tls';
import { credentialsOf } from '../src/broker.ts';
import { readTls, type TlsOptions } from '../src/tls.ts';

const [CA = ''] = rootCertificates;
const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const KEY = privateKey.export({ type: 'pkcs8', format: 'pem' });

test('takes PEM as a string or as bytes, under both names', () => {
  const windows = [Buffer.from(`\ufeff${CA}`), Buffer.from(`\ufeff${CA}`, 'utf16le')];
  for (const pem of [CA, Buffer.from(CA), new TextEncoder().encode(CA), ...windows]) {
    assert.equal(readTls({ ca: pem }).ca?.toString(), CA);
    assert.equal(readTls({ authorities: pem }).ca?.toString(), CA);
    credentialsOf({ tls: { authorities: pem } });
  }
});

test('names the mistake in the options', () => {
  const mistakes: [object, RegExp][] = [
    [{ ca: 'certs/ca.crt' }, /not its path/],
    [{ ca: new X509Certificate(CA).raw }, /DER format/],
    [{ ca: Buffer.from('3082040002010330', 'hex') }, /PKCS#12/],
    [{ ca: [CA] }, /string or a Buffer/],
    [{ ca: CA, authorities: CA }, /not both/],
    [{ cert: CA }, /tls.cert is unknown/],
    [{ certificate: CA }, /must be set together/],
    [{ certificate: CA, key: privateKey.export({ type: 'sec1', format: 'der' }) }, /tls.key .* DER format/],
    [{ certificate: CA, key: KEY }, /does not belong/],
  ];
  for (const [tls, message] of mistakes) assert.throws(() => credentialsOf({ tls: tls as TlsOptions }), message);
});
