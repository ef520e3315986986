package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.Command;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Runs a local executable. */
final class ProcessLauncher implements Launcher {
  /** Each is asked once, since that starts a process. */
  private static final Map<Path, EtcdVersion> VERSIONS = new ConcurrentHashMap<>();

  private final Path etcd;
  private final EtcdVersion version;

  private ProcessLauncher(Path etcd) {
    this.etcd = etcd;
    this.version =
        VERSIONS.computeIfAbsent(
            etcd, path -> EtcdVersion.parse(Command.run(path.toString(), "--version")));
  }

  /** Uses an executable, or the {@code etcd} in a directory. */
  static ProcessLauncher of(String executableOrFolder) {
    var given = Path.of(executableOrFolder);
    var etcd = Files.isDirectory(given) ? given.resolve("etcd") : given;
    if (!Files.isExecutable(etcd)) {
      throw new IllegalStateException("etcd.bin names no etcd that can be run: " + given);
    }
    return new ProcessLauncher(etcd);
  }

  /** Returns the etcd on the PATH, and those that {@code .ci/install-etcds} has installed. */
  static List<ProcessLauncher> installed() {
    var cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
    File[] homes = Path.of(cache, "rondo").toFile().listFiles();
    Stream<Path> cached =
        Stream.ofNullable(homes)
            .flatMap(Stream::of)
            .map(File::toPath)
            .flatMap(home -> Stream.of(home.resolve("etcd"), home.resolve("root/usr/bin/etcd")));
    return Stream.concat(OutsideProgram.ETCD.find().stream(), cached)
        .filter(Files::isExecutable)
        .map(ProcessLauncher::new)
        .toList();
  }

  @Override
  public String kind() {
    return "etcd";
  }

  @Override
  public EtcdVersion version() {
    return version;
  }

  @Override
  public ClusterRunner cluster(ClusterConfig cluster) {
    return new IndependentMembers(member -> runner(cluster, member));
  }

  private EtcdRunner runner(ClusterConfig cluster, MemberConfig member) {
    var command = new ArrayList<String>();
    member
        .namespace()
        .ifPresent(
            namespace ->
                command.addAll(List.of(OutsideProgram.IP.require(), "netns", "exec", namespace)));
    command.add(etcd.toString());
    command.add("--data-dir=" + data(cluster.folder(), member.name()));
    command.addAll(EtcdFlags.of(version, cluster, member));
    return new EtcdProcess(member, command);
  }

  static Path data(Path cluster, String member) {
    return cluster.resolve(member + ".data");
  }

  @Override
  public String etcdctl(List<String> arguments, List<Path> files) {
    return etcdctl().run(arguments);
  }

  @Override
  public void restore(Path cluster, String member, Path snapshot, List<String> flags) {
    var data = data(cluster, member);
    new TemporaryFolder(data).close();
    var arguments = new ArrayList<>(List.of("snapshot", "restore", snapshot.toString()));
    arguments.add("--data-dir=" + data);
    arguments.addAll(flags);
    etcdctl().forSnapshots(version).run(arguments);
  }

  Path etcd() {
    return etcd;
  }

  Etcdctl etcdctl() {
    return Etcdctl.beside(etcd);
  }
}
