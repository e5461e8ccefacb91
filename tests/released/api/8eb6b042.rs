fn program() {}
