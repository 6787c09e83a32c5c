protocol({ start: () => ({}), mesages: {} });
