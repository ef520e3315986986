package dev.rondo.etcd.integration.login;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/** The file with the secret that signs JSON Web Tokens. A member reads it when it starts. */
record JwtKey(Path file) {
  static JwtKey in(Path folder) throws IOException {
    JwtKey key = new JwtKey(folder.resolve("jwt.key"));
    key.replace();
    return key;
  }

  void replace() throws IOException {
    Files.writeString(file, UUID.randomUUID().toString());
  }

  String flag(Duration ttl) {
    return "--auth-token=jwt,sign-method=HS256,priv-key=" + file + ",ttl=" + ttl.toSeconds() + "s";
  }
}
