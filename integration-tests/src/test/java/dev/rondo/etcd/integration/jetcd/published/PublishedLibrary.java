package dev.rondo.etcd.integration.jetcd.published;

import dev.rondo.etcd.integration.classpath.MavenProject;
import java.io.IOException;
import java.util.List;

/** Libraries that were written for jetcd, as their makers published them. */
@SuppressWarnings("ImmutableEnumChecker") // all lists come from List.of
enum PublishedLibrary {
  CAMEL("CamelDriver", "org.apache.camel:camel-etcd3:4.10.5", "org.apache.camel:camel-core:4.10.5"),
  DOLPHIN_SCHEDULER(
      "DolphinSchedulerDriver",
      "org.apache.dolphinscheduler:dolphinscheduler-registry-etcd:3.1.4",
      "org.springframework:spring-core:5.3.22"),
  HUGE_GRAPH("HugeGraphDriver", "org.apache.hugegraph:hugegraph-core:1.5.0"),
  PULSAR_3("PulsarDriver", "org.apache.pulsar:pulsar-metadata:3.0.0"),
  PULSAR_4("PulsarDriver", "org.apache.pulsar:pulsar-metadata:4.0.7") {
    @Override
    MavenProject overRondo() throws IOException {
      return super.overRondo().alsoExcluding("jetcd-core-shaded");
    }
  },
  SHARDING_SPHERE(
      "ShardingSphereDriver",
      "org.apache.shardingsphere:shardingsphere-cluster-mode-repository-etcd:5.3.0",
      "io.etcd:jetcd-core:0.7.3"); // the repository excludes a library that jetcd needs

  private final String driver;
  private final List<String> dependencies;

  PublishedLibrary(String driver, String... dependencies) {
    this.driver = driver;
    this.dependencies = List.of(dependencies);
  }

  /** Returns the name of the class that drives the library. */
  String driver() {
    return driver;
  }

  MavenProject overJetcd() {
    return MavenProject.of(dependencies);
  }

  MavenProject overRondo() throws IOException {
    return overJetcd().overRondo();
  }
}
