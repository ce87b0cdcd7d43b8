triggerReads: [example.com/tenants]
clientCA: "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
clientName: front-proxy
