import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { test, type TestContext } from 'node:test';
import { createServer as createTlsServer } from 'node:tls';
import { Metadata, status, type ServiceError } from '@grpc/grpc-js';
import type { Security } from '../src/broker.ts';
import { Cluster } from '../src/cluster.ts';
import { fromStatus, type ThalwegError } from '../src/errors.ts';

/** The first error of a client whose server replies with these bytes and closes. */
async function firstError(t: TestContext, reply: Buffer, security: Security): Promise<ThalwegError> {
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(reply)));
  return firstErrorFrom(t, server, security);
}

async function firstErrorFrom(t: TestContext, server: Server, security: Security): Promise<ThalwegError> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const bootstrap = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = new AbortController();
  const cluster = new Cluster({ ...security, bootstrap, onRetry: (error) => stop.abort(error) });
  t.after(() => cluster.close());
  await assert.rejects(cluster.topic('orders', cluster.bound(stop.signal)));
  return stop.signal.reason as ThalwegError;
}

test('reports a plaintext server as a TLS failure, and tries again', async (t) => {
  const error = await firstError(t, Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n'), { tls: {} });

  assert.deepEqual(
    [error.reason, error.metadata.cause, error.outcomeUnknown],
    ['TLS_FAILED', 'tls_not_offered', false],
  );
});

for (const [names, reason, cause] of [
  ['IP:127.0.0.1', 'CONNECTION_LOST', undefined],
  ['IP:127.0.0.2,DNS:localhost,DNS:ip-address.invalid', 'TLS_FAILED', 'wrong_name'],
]) {
  test(`compares an IP address with a certificate for ${names}`, async (t) => {
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=test -addext';
    const pem = execFileSync('openssl', [...request.split(' '), `subjectAltName=${names}`], { stdio: 'pipe' });
    const ca = pem.subarray(pem.indexOf('-----BEGIN CERTIFICATE'));
    let received = false;
    const server = createTlsServer({ key: pem, cert: ca, ALPNProtocols: ['h2'] }, (socket) => {
      socket.on('error', () => {});
      socket.once('data', () => {
        received = true;
        socket.end();
      });
    });

    const error = await firstErrorFrom(t, server, { tls: { ca } });

    assert.deepEqual([error.reason, error.metadata.cause, received], [reason, cause, !cause]);
  });
}

test('suggests TLS when the server closes a plaintext connection', async (t) => {
  const error = await firstError(t, Buffer.alloc(0), {});

  assert.equal(error.reason, 'CONNECTION_LOST');
  assert.match(error.message, /set the tls option/);
});

test('names the cause of a failed handshake', () => {
  const causes: [string, string | undefined][] = [
    ['Error: unable to verify the first certificate', 'unknown_authority'],
    ['Error: self-signed certificate in certificate chain', 'unknown_authority'],
    ['Error: certificate has expired', 'expired'],
    ["Error [ERR_TLS_CERT_ALTNAME_INVALID]: Hostname/IP does not match certificate's altnames", 'wrong_name'],
    ['error:0A000412:SSL routines:ssl3_read_bytes:sslv3 alert bad certificate', 'certificate_refused'],
    ['error:0A00042E:SSL routines:ssl3_read_bytes:tlsv1 alert protocol version', 'handshake'],
    ['Error: connect ECONNREFUSED 127.0.0.1:7400', undefined],
    ['Error: Client network socket disconnected before secure TLS connection was established', undefined],
  ];
  for (const [last, cause] of causes) {
    const details = `No connection established. Last error: ${last}. Resolution note: `;
    const error = fromStatus({ code: status.UNAVAILABLE, details, metadata: new Metadata() } as ServiceError, 'b:7400');
    assert.deepEqual([error.reason, error.metadata.cause], [cause ? 'TLS_FAILED' : 'CONNECTION_LOST', cause]);
  }
});
