package dev.rondo.etcd.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Selects the clients that are compared with the stub, and starts each in a JVM with the same
 * flags. Not thread-safe.
 */
public final class Lineup {
  /** The description of the options that {@link #parser} accepts. */
  public static final String USAGE =
      """
        --clients=NAME,NAME    only these beside the stub, such as Rondo
        --profiles=FOLDER      leave a flight recording of each client there; costs time of its own
      """;

  /** The flags of every JVM. */
  private static final List<String> FLAGS =
      List.of(
          "-Xms512m",
          "-Xmx512m",
          "-XX:+UseG1GC",
          "-Xlog:jfr+startup=error"); // because standard output is for responses

  private final Instant start = Instant.now();
  private List<String> wanted = List.of("");
  private Optional<Path> profiles = Optional.empty();

  /**
   * A measurement of the clients.
   *
   * @param <R> the type of the result
   */
  @FunctionalInterface
  public interface Match<R> {
    /** Measures the clients, which are all ready. */
    R play(List<Child> clients) throws IOException;
  }

  /** Returns a parser that knows the options of {@link #USAGE}. */
  public OptionParser parser(String usage) {
    return new OptionParser(usage)
        .on("--clients", option -> wanted = option.list())
        .on("--profiles", this::setProfiles);
  }

  /** Applies the option {@code --profiles}. */
  public void setProfiles(OptionValues folder) {
    profiles = Optional.of(Path.of(folder.value()));
  }

  /** Starts the server and the selected clients, runs {@code match}, and stops them. */
  public <R> R play(Contestant server, List<Contestant> clients, Match<R> match)
      throws IOException {
    List<Contestant> chosen = OptionValues.clients(wanted, clients);
    List<Child> children = new ArrayList<>();
    try (Child serving = Child.start(server, FLAGS)) {
      String port = serving.answer();
      for (Contestant client : clients) {
        if (chosen.contains(client) || client.isNamed(Contestant.STUB)) {
          children.add(start(client, port));
        }
      }
      for (Child child : children) {
        child.answer(); // wait until it is ready
      }
      return match.play(children);
    } finally {
      children.forEach(Child::close);
    }
  }

  /** Starts one client, which the caller must close. Does not wait until it is ready. */
  public Child start(Contestant client, String... arguments) throws IOException {
    return Child.start(client, flags(client), arguments);
  }

  /** Returns the JVM flags for {@code client}, which include a flight recording if selected. */
  private List<String> flags(Contestant client) {
    List<String> flags = new ArrayList<>(FLAGS);
    profiles
        .map(folder -> folder.resolve(client.name().replaceAll("[ ,]+", "-") + ".jfr"))
        .map(file -> "-XX:StartFlightRecording=settings=profile,filename=" + file)
        .ifPresent(flags::add);
    return flags;
  }

  /** Prints the progress to standard error. */
  public void tell(String news) {
    System.err.println(Duration.between(start, Instant.now()).toSeconds() + " s: " + news);
  }
}
