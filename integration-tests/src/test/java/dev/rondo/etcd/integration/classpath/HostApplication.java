package dev.rondo.etcd.integration.classpath;

import java.util.List;

/** Applications that bring their own libraries, described as in their build files. */
@SuppressWarnings("ImmutableEnumChecker") // all lists come from List.of
enum HostApplication {
  NOTHING_ELSE("nothing else", List.of(), List.of()),
  OLDER(
      "libraries older than the range",
      List.of(
          "io.grpc:grpc-bom:1.50.2",
          "io.netty:netty-bom:4.1.79.Final",
          "com.google.protobuf:protobuf-bom:3.19.6"),
      List.of(
          "io.grpc:grpc-netty",
          "io.grpc:grpc-protobuf",
          "com.google.guava:guava:20.0",
          "org.slf4j:slf4j-api:1.7.36")),
  OLD_GRPC("gRPC older than the range", List.of("io.grpc:grpc-bom:1.65.0"), List.of()),
  OLD_GRPC_API("an old grpc-api alone", List.of(), List.of("io.grpc:grpc-api:1.58.0")),
  OLD_PROTOBUF(
      "an old protobuf alone", List.of(), List.of("com.google.protobuf:protobuf-java:3.19.6")),
  OLD_EPOLL(
      "a native transport older than the rest of Netty",
      List.of("io.netty:netty-bom:4.2.22.Final"),
      List.of(
          "io.netty:netty-transport-native-epoll:jar:linux-x86_64:4.1.86.Final",
          "io.netty:netty-transport-classes-epoll:4.1.86.Final")),
  MIXED_NETTY(
      "an old native transport that brings a part of its Netty",
      List.of(),
      List.of("io.netty:netty-transport-native-epoll:jar:linux-x86_64:4.1.86.Final")),
  NEW_GRPC_OLD_NETTY(
      "a gRPC that needs a newer Netty",
      List.of("io.grpc:grpc-bom:1.86.0", "io.netty:netty-bom:4.1.135.Final"),
      List.of()),
  OLDEST(
      "the oldest libraries of the range",
      List.of(
          "io.grpc:grpc-bom:1.68.1",
          "io.netty:netty-bom:4.1.110.Final",
          "com.google.protobuf:protobuf-bom:3.25.5"),
      List.of("com.google.guava:guava:30.0-jre", "org.slf4j:slf4j-api:1.7.36")),
  NEWEST(
      "the newest libraries of the range",
      List.of(
          "io.grpc:grpc-bom:1.86.0",
          "io.netty:netty-bom:4.2.22.Final",
          "com.google.protobuf:protobuf-bom:4.36.2"),
      List.of("com.google.guava:guava:33.8.0-jre", "org.slf4j:slf4j-api:2.0.20")),
  SPRING_BOOT_3(
      "Spring Boot 3.5",
      List.of("org.springframework.boot:spring-boot-dependencies:3.5.16"),
      List.of("org.springframework.boot:spring-boot-starter-webflux")),
  SPRING_BOOT_4(
      "Spring Boot 4.2",
      List.of("org.springframework.boot:spring-boot-dependencies:4.2.0"),
      List.of("org.springframework.boot:spring-boot-starter-webflux")),
  SPRING_GRPC(
      "Spring gRPC 1.0",
      List.of(
          "org.springframework.grpc:spring-grpc-dependencies:1.0.2",
          "org.springframework.boot:spring-boot-dependencies:4.0.10"),
      List.of("org.springframework.grpc:spring-grpc-core", "io.grpc:grpc-netty")),
  QUARKUS(
      "Quarkus 3.40",
      List.of("io.quarkus:quarkus-bom:3.40.1"),
      List.of("io.vertx:vertx-core", "io.grpc:grpc-netty")),
  MICRONAUT_4(
      "Micronaut 4",
      List.of("io.micronaut.platform:micronaut-platform:4.10.8"),
      List.of(
          "io.micronaut:micronaut-http-server-netty", "io.micronaut.grpc:micronaut-grpc-runtime")),
  MICRONAUT_5(
      "Micronaut 5",
      List.of("io.micronaut.platform:micronaut-platform:5.0.2"),
      List.of("io.micronaut:micronaut-http-server-netty")),
  HELIDON(
      "Helidon 4",
      List.of("io.helidon:helidon-dependencies:4.5.0"),
      List.of("io.helidon.webserver:helidon-webserver-grpc")),
  GOOGLE_CLOUD(
      "Google Cloud's libraries",
      List.of("com.google.cloud:libraries-bom:26.93.0"),
      List.of("com.google.cloud:google-cloud-pubsub")),
  JETCD("jetcd 0.8", List.of(), List.of("io.etcd:jetcd-core:0.8.7")),
  SHADED_GRPC(
      "grpc-netty-shaded",
      List.of("io.grpc:grpc-bom:1.74.0"),
      List.of("io.grpc:grpc-netty-shaded"));

  private final String title;
  private final List<String> boms;
  private final List<String> dependencies;

  HostApplication(String title, List<String> boms, List<String> dependencies) {
    this.title = title;
    this.boms = boms;
    this.dependencies = dependencies;
  }

  /** Returns the BOMs that the application imports, in order of precedence. */
  List<String> boms() {
    return boms;
  }

  /** Returns the dependencies. Those that a BOM manages have no version. */
  List<String> dependencies() {
    return dependencies;
  }

  @Override
  public String toString() {
    return title;
  }
}
