- handshake:
    as: nobody
    SaslHandshake: {mechanism: PLAIN}
  correct password:
    as: nobody
    SaslAuthenticate: {authBytes: "\0guest\0correct-horse-battery"}
  request after authentication:
    as: nobody
    ListGroups: {}
  after authentication:
    SaslAuthenticate: {authBytes: "\0guest\0correct-horse-battery"}

- handshake:
    as: nobody
    SaslHandshake: {mechanism: PLAIN}
  wrong password:
    as: nobody
    SaslAuthenticate: {authBytes: "\0$u\0wrong"}

- handshake:
    as: nobody
    SaslHandshake: {mechanism: SCRAM-SHA-256}
  malformed message:
    as: nobody
    SaslAuthenticate: {authBytes: hello}

- without a handshake:
    as: nobody
    SaslAuthenticate: {authBytes: "\0guest\0correct-horse-battery"}
  request without authentication:
    as: nobody
    on: second
    ListGroups: {}
