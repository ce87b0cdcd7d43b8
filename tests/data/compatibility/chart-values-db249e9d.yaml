flowSchema: {enabled: true}
