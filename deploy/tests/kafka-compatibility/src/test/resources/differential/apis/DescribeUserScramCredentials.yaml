- create a user:
    AlterUserScramCredentials:
      upsertions:
        - name: $u
          mechanism: 2
          iterations: 8192
          salt: {repeat: s, times: 32}
          saltedPassword: {repeat: p, times: 64}
  named user:
    DescribeUserScramCredentials: {users: [{name: $u}]}
  all users:
    DescribeUserScramCredentials: {users: null}
  empty list:
    DescribeUserScramCredentials: {users: []}
  unknown user:
    DescribeUserScramCredentials: {users: [{name: $unknown}]}
  user twice:
    DescribeUserScramCredentials: {users: [{name: $u}, {name: $u}]}
  without permission:
    as: guest
    DescribeUserScramCredentials: {users: [{name: $u}]}
