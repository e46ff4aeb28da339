- supported mechanism:
    as: nobody
    SaslHandshake: {mechanism: SCRAM-SHA-256}
  unsupported mechanism:
    as: nobody
    on: second
    SaslHandshake: {mechanism: CRAM-MD5}
  Kerberos:
    as: nobody
    on: third
    SaslHandshake: {mechanism: GSSAPI}
