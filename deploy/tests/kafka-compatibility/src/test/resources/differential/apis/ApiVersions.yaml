- list:
    as: nobody
    ApiVersions: {clientSoftwareName: test, clientSoftwareVersion: "1.0"}
  invalid software name:
    versions: 3+
    ApiVersions: {clientSoftwareName: "not valid!", clientSoftwareVersion: "1.0"}
