protocol: interface.js
nodes: 4
duration: 2s
config: { step: 3 }
expect: { except: [every-kind-served] }
