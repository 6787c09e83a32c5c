protocol({ start: () => ({}), requests: { ask(node) { node.missing.count++; } } });
