package dev.rondo.etcd.integration.once;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** An exactly-once client whose attempts a test can hold, beside a plain one, on an empty store. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Timeout(120)
abstract class OneMember {
  static final KeyRange SLOTS = KeyRange.prefix("_rondo/slots/");

  @Parameter SingleMember member;

  final UnansweredAttempts attempts = new UnansweredAttempts();
  Etcd etcd;
  KvClient once;
  KvClient plain;

  @BeforeEach
  void connect() {
    plain = member.kv();
    plain.delete(KeyRange.all());
    etcd = builder().grpc(attempts.tuning()).build();
    once = etcd.kv();
  }

  @AfterEach
  void close() {
    etcd.close();
  }

  ConnectionBuilder<Etcd> builder() {
    return Etcd.builder()
        .endpoints(member.cluster().endpoints())
        .exactlyOnce()
        .calls(call -> call.timeout(Duration.ofMinutes(1)));
  }

  /** Does what a member does when it continues after a freeze. */
  void sendLate(TxnRequest copy) {
    try (WireMember raw = WireMember.of(member.cluster().member(0).endpoint())) {
      var unused = raw.kv(Duration.ofMinutes(1)).txn(copy);
    }
  }

  long version(String key) {
    return plain.get(key).map(KeyValue::version).orElse(0L);
  }

  List<KeyValue> slots() {
    return plain.get(SLOTS).kvs();
  }
}
