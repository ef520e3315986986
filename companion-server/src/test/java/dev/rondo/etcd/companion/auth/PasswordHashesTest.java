package dev.rondo.etcd.companion.auth;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordHashesTest {
  @Test
  void usesEtcdsBcryptCostAndAFreshSalt() {
    var hash = PasswordHashes.hash("secret");

    assertThat(hash.getBcrypt()).startsWith("$2a$10$");
    assertThat(hash).isNotEqualTo(PasswordHashes.hash("secret"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void everyByteOfAPasswordCounts(int length) {
    String password = "ü".repeat(length);

    var hash = PasswordHashes.hash(password);

    assertThat(PasswordHashes.matches(password, hash)).isTrue();
    assertThat(PasswordHashes.matches(password + "\0", hash)).isFalse();
  }
}
