# A Certificate and its Secret have the same name, so a namePrefix or nameSuffix must apply to both.
nameReference:
  - kind: Issuer
    group: cert-manager.io
    fieldSpecs:
      - path: spec/issuerRef/name
        kind: Certificate
  - kind: Certificate
    group: cert-manager.io
    fieldSpecs:
      - path: spec/secretName
        kind: Certificate
      - path: spec/ca/secretName
        kind: Issuer
