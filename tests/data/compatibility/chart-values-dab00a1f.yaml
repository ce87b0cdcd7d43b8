controllers: {generate: {enabled: true}}
protectGenerationLabels: false
