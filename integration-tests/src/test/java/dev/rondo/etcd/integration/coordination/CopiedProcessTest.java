package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.Counter;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.program.JavaProgram;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests two copies of one process image, as CRaC, SnapStart or a cloned VM make them. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
@Timeout(120)
class CopiedProcessTest {

  @RegisterExtension final CapturedLog log = new CapturedLog();
  @Parameter SingleMember given;
  private Etcd original;
  private Etcd copy;
  private String name;

  @BeforeEach
  void connect() {
    original = Etcd.builder().endpoints(given.cluster().endpoints()).build();
    copy = Etcd.builder().endpoints(given.cluster().endpoints()).build();
    name = given.newPrefix() + "lock";
  }

  @AfterEach
  void close() {
    original.close();
    copy.close();
  }

  @Test
  void copiesGetLeasesOfTheirOwn() throws Exception {
    var result =
        JavaProgram.run(
            List.of(
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                "-cp",
                System.getProperty("java.class.path"),
                CopiedImageProgram.class.getName(),
                given.cluster().member(0).endpoint()));

    assertThat(result.code()).as(result.output()).isZero();
    assertThat(result.output().lines()).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void copiesOfOneSessionExcludeEachOther() throws Exception {
    Session session = original.coordination().session(ofMinutes(1));
    CoordinationClient copied = copy.coordination().with(copyOf(session));

    HeldLock held = original.coordination().with(session).lock(name).acquire(PATIENCE);

    assertThat(copied.lock(name).tryAcquire()).isEmpty();
    assertThat(held.confirm()).isTrue();
    held.close();
    assertThat(copied.lock(name).tryAcquire()).isPresent();
  }

  @Test
  void aCopyDoesNotKeepTheLockOfADeadOriginalAlive() throws Exception {
    Session session = original.coordination().session(ofSeconds(5));
    Session copied = copyOf(session);
    original.coordination().with(session).lock(name).acquire(PATIENCE);
    copy.coordination().with(copied).lock(name + "-of-the-copy").acquire(PATIENCE);

    original.close(); // revokes nothing

    assertThat(copy.coordination().lock(name).acquire(PATIENCE).isHeld()).isTrue();
    assertThat(copied.isAlive()).isFalse();
  }

  @Test
  void aSessionThatDetectsItsCopyDropsItsOwnLockButKeepsTheCopysKeyAndTheLease() throws Exception {
    Session session = original.coordination().session(ofSeconds(5));
    given.leases().keep(session.lease()); // as a copy that has not noticed anything yet
    CoordinationClient copied = copy.coordination().with(copyOf(session));
    copied.lock(name + "/of-the-copy").acquire(PATIENCE);
    copy.close();

    HeldLock own = original.coordination().with(session).lock(name + "/own").acquire(PATIENCE);

    await().until(() -> log.text().contains("a copy of this process"));
    await()
        .untilAsserted(
            () ->
                assertThat(given.kv().get(KeyRange.prefix(name)).kvs())
                    .singleElement()
                    .matches(kv -> kv.key().utf8().contains("of-the-copy")));
    assertThat(own.isHeld()).isFalse();
  }

  @Test
  void copiesOfACounterLoseNoAddition() throws Exception {
    Counter counter = original.coordination().counter(name);
    counter.add(1);
    Counter copied = copy.coordination().counter(name);
    Field known = accessible(Counter.class.getDeclaredField("known"));
    known.set(copied, known.get(counter));

    var sums = List.of(counter.addAsync(1), copied.addAsync(1));

    assertThat(sums).map(CompletableFuture::join).containsExactlyInAnyOrder(2L, 3L);
  }

  /** Returns the session as a copy of the process has it: the same lease, and the same numbers. */
  private Session copyOf(Session session) throws ReflectiveOperationException {
    Field loop = accessible(Session.class.getDeclaredField("tasks"));
    Constructor<Session> constructor =
        Session.class.getDeclaredConstructor(
            Connection.class, KeptLease.class, Duration.class, loop.getType());
    constructor.setAccessible(true);
    Object tasks;
    try (Session ofTheCopy = copy.coordination().session(PATIENCE)) {
      tasks = loop.get(ofTheCopy);
    }
    Session copied =
        constructor.newInstance(
            copy.connection(), copy.leases().keep(session.lease()), Duration.ZERO, tasks);
    for (Field field : Session.class.getDeclaredFields()) {
      if (field.getType() == long.class && !Modifier.isStatic(field.getModifiers())) {
        accessible(field).set(copied, field.get(session));
      }
    }
    return copied;
  }

  private static Field accessible(Field field) {
    field.setAccessible(true);
    return field;
  }
}
