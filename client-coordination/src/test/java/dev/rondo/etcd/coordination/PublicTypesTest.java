package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests the {@code toString} output of the public types, and that their methods reject null
 * arguments.
 */
class PublicTypesTest extends TwoProcesses {
  private static final String SECRET = "secret";
  private static final Executor NEVER = task -> {};

  private List<Object> oneOfEach() {
    Group group = first.group("workers");
    ServiceRegistry<String> registry = first.registry("services", Codec.utf8());
    var directory = registry.directory();
    directory.awaitLoaded(FOREVER);
    return List.of(
        first,
        first.async(),
        first.session(TTL),
        first.semaphore("pool", 3),
        first.withHolderName("host").lock("reports").acquire(FOREVER),
        first.lock("reports").holders().get(0),
        first.reentrantLock("reentrant"),
        first.election("billing"),
        first.election("billing").campaign(SECRET, FOREVER),
        first.election("billing").startCampaign(SECRET, leadership -> {}, NEVER),
        group,
        group.join("me", SECRET),
        first.counter("orders"),
        registry,
        registry.register("orders", "me", SECRET),
        directory);
  }

  @Test
  void toStringDescribesEachTypeButOmitsValues() {
    assertThat(oneOfEach())
        .map(Object::toString)
        .allMatch(text -> text.matches("[A-Za-z]+\\[.+]"))
        .noneMatch(text -> text.contains(SECRET) || text.contains("dev.rondo"))
        .contains(
            "CoordinationClient[ttl=10 s]",
            "Lock[name=pool, kind=semaphore, permits=3]",
            "HeldLock[name=reports, token=2, isHeld=true]",
            "FencedLock[name=reentrant]",
            "Election[name=billing]",
            "Leadership[name=billing, token=3, isHeld=true]",
            "Campaign[election=billing, isRunning=true, isLeader=false]",
            "Counter[name=orders]");
  }

  @Test
  void eachMethodRejectsANullArgumentByNameWithoutSideEffects() {
    List<Object> receivers = oneOfEach();
    cluster.advance(MOMENT);
    long revision = cluster.history().current().revision();
    List<Long> leases = cluster.consensus().leaseIds();
    List<String> refusals = new ArrayList<>();

    for (Object receiver : receivers) {
      for (Method method : receiver.getClass().getDeclaredMethods()) {
        if (Modifier.isPublic(method.getModifiers()) && !method.getName().equals("equals")) {
          refusals.addAll(refusals(receiver, method));
        }
      }
    }
    cluster.advance(MOMENT);

    assertThat(refusals)
        .hasSizeGreaterThan(60)
        .filteredOn(refusal -> !refusal.matches(".*: java.lang.NullPointerException: [a-z]+"))
        .isEmpty();
    assertThat(refusals)
        .contains(
            "acquire 0: java.lang.NullPointerException: timeout",
            "tryAcquire 0: java.lang.NullPointerException: wait",
            "register 1: java.lang.NullPointerException: id",
            "session 1: java.lang.NullPointerException: margin");
    assertThat(cluster.history().current().revision()).isEqualTo(revision);
    assertThat(cluster.consensus().leaseIds()).isEqualTo(leases);
  }

  /**
   * Calls the method with null for each non-primitive parameter in turn, and describes what each
   * call threw.
   */
  private static List<String> refusals(Object receiver, Method method) {
    List<String> refusals = new ArrayList<>();
    Class<?>[] types = method.getParameterTypes();
    for (int missing = 0; missing < types.length; missing++) {
      if (!types[missing].isPrimitive()) {
        Object[] arguments = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
          arguments[i] = i == missing ? null : argument(types[i]);
        }
        Throwable thrown = catchThrowable(() -> method.invoke(receiver, arguments));
        refusals.add(
            method.getName() + " " + missing + ": " + (thrown == null ? null : thrown.getCause()));
      }
    }
    return refusals;
  }

  private static Object argument(Class<?> type) {
    return Stream.of(
            "a",
            1,
            1L,
            TTL,
            TimeUnit.SECONDS,
            Bytes.utf8("a"),
            Codec.utf8(),
            NEVER,
            new Thread(() -> {}),
            (Consumer<Object>) any -> {},
            Function.identity(),
            (LeaderTask<RuntimeException>) leadership -> {})
        .filter(MethodType.methodType(type).wrap().returnType()::isInstance)
        .findFirst()
        .orElseThrow();
  }
}
