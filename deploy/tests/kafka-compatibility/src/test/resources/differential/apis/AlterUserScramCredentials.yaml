# Mechanism 1 is SCRAM-SHA-256, and 2 is SCRAM-SHA-512.

- create:
    AlterUserScramCredentials:
      upsertions:
        - name: $u
          mechanism: 1
          iterations: 4096
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 32}
  add a mechanism:
    AlterUserScramCredentials:
      upsertions:
        - name: $u
          mechanism: 2
          iterations: 8192
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 64}
  short salt:
    AlterUserScramCredentials:
      upsertions:
        - name: $v
          mechanism: 1
          iterations: 4096
          salt: {repeat: s, times: 4}
          saltedPassword: {repeat: p, times: 32}
  too few iterations:
    AlterUserScramCredentials:
      upsertions:
        - name: $x
          mechanism: 1
          iterations: 4095
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 32}
  too many iterations:
    AlterUserScramCredentials:
      upsertions:
        - name: $y
          mechanism: 1
          iterations: 16385
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 32}
  unknown mechanism:
    AlterUserScramCredentials:
      upsertions:
        - name: $x
          mechanism: 9
          iterations: 4096
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 32}
  empty name:
    AlterUserScramCredentials:
      upsertions:
        - name: ""
          mechanism: 1
          iterations: 4096
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 32}
  delete:
    AlterUserScramCredentials: {deletions: [{name: $u, mechanism: 1}]}
  delete again:
    AlterUserScramCredentials: {deletions: [{name: $u, mechanism: 1}]}
  delete an unknown user:
    AlterUserScramCredentials: {deletions: [{name: $unknown, mechanism: 1}]}
  credential twice:
    AlterUserScramCredentials: {deletions: [{name: $u, mechanism: 2}, {name: $u, mechanism: 2}]}
  without permission:
    as: guest
    AlterUserScramCredentials: {deletions: [{name: $u, mechanism: 2}]}
  describe the user:
    DescribeUserScramCredentials: {users: [{name: $u}]}
