allowKMS: ["awskms:///alias/ci"]
