package dev.rondo.etcd.seeds.lease;

import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.RegistrationStatus;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.seeds.run.Application;
import dev.rondo.etcd.seeds.run.RunContext;
import dev.rondo.etcd.seeds.run.SeededWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Instances that register, change their values and leave, whatever state etcd is in. In the end the
 * store, each directory and each listener have exactly the last values of those that have not left.
 */
public final class RegisteredServices implements SeededWorkload {
  private static final String ROOT = "services/";
  private static final String SERVICE = "orders";

  private final RunContext run;
  private final List<Participant> participants = new ArrayList<>();
  private int numbers;

  public RegisteredServices(RunContext run) {
    this.run = run;
  }

  /** An application that is an instance of the service, and calls it too. */
  private final class Participant {
    final Application application;
    final ServiceRegistry<String> registry;
    final ServiceDirectory<String> directory;
    Map<String, String> heard = Map.of();
    ServiceRegistration<String> registration;
    String id;
    String value = "new";

    Participant(Application application) {
      this.application = application;
      this.registry =
          application
              .etcd
              .coordination()
              .registry(ROOT, Codec.utf8())
              .withTtl(Duration.ofSeconds(3));
      this.directory = registry.directory();
      this.id = "instance-" + ++numbers;
      this.registration = registry.register(SERVICE, id, value);
      directory.onChange(SERVICE, instances -> heard = instances);
    }

    void change(Runnable next) {
      value = "value-" + ++numbers;
      if (run.loop.chance(0.2)) {
        registration.leave();
        id = "instance-" + numbers;
        registration = registry.register(SERVICE, id, value);
      } else {
        registration.update(value);
      }
      run.loop.note(application, "wants", id, value);
      next.run();
    }

    boolean shows(Map<String, String> wanted) {
      return registration.status().state() == RegistrationStatus.State.REGISTERED
          && directory.status().state() == DirectoryStatus.State.ACTIVE
          && directory.instances(SERVICE).equals(wanted)
          && heard.equals(wanted);
    }

    @Override
    public String toString() {
      return "%s with %s, %s and %s".formatted(application, registration, directory, heard);
    }
  }

  @Override
  public void start(Application application) {
    Participant participant = new Participant(application);
    participants.add(participant);
    application.repeat(participant::change);
  }

  @Override
  public List<?> outdated() {
    List<Participant> running =
        participants.stream().filter(each -> !each.application.isClosed()).toList();
    Map<String, String> wanted = new TreeMap<>();
    running.forEach(each -> wanted.put(each.id, each.value));
    Map<String, String> stored = new TreeMap<>();
    leftovers()
        .forEach(
            kv -> stored.put(kv.key().utf8().replace(ROOT + SERVICE + "/", ""), kv.value().utf8()));
    return stored.equals(wanted)
        ? running.stream().filter(each -> !each.shows(wanted)).toList()
        : List.of("the store has " + stored + " instead of " + wanted);
  }

  @Override
  public void close() {
    for (Participant participant : participants) {
      participant.registration.close();
      participant.directory.close();
    }
  }

  @Override
  public List<KeyValue> leftovers() {
    return run.history.current().range(ROOT);
  }
}
