package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.companion.CompanionExtension;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests namespaces whose prefix has no separator. */
class NamespaceSeparatorTest {
  @RegisterExtension static final CompanionExtension server = CompanionExtension.members(1);

  private final Etcd etcd = Etcd.builder().endpoints(server.endpoints()).build();

  @AfterEach
  void close() {
    etcd.close();
  }

  @Test
  void everyClientRejectsATextPrefixWithoutASeparator() {
    List<Consumer<String>> methods =
        List.of(
            etcd::namespace,
            etcd.namespace("outer/")::namespace,
            etcd.kv()::namespace,
            etcd.kv().async()::namespace,
            etcd.leases()::namespace,
            etcd.leases().async()::namespace,
            etcd.coordination()::namespace);

    assertThat(methods)
        .allSatisfy(
            method ->
                assertThatIllegalArgumentException()
                    .isThrownBy(() -> method.accept("tenant-7"))
                    .withMessageContaining("End the prefix with a separator")
                    .withMessageNotContaining("tenant"));
  }

  @Test
  void aBinaryPrefixIsTakenLiterally() {
    etcd.namespace(Bytes.utf8("tenant-7")).kv().put("card", "1");

    assertThat(etcd.kv().get("tenant-7card")).isPresent();
  }
}
