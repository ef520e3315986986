package dev.rondo.etcd.integration.classpath.war;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.core.JreMemoryLeakPreventionListener;
import org.apache.catalina.startup.Tomcat;

/**
 * Redeploys a WAR in Tomcat, and prints which of the undeployed class loaders are still reachable.
 * Neither the thread that deploys nor the threads that serve requests are ever replaced.
 */
public final class TomcatProgram {
  public static final String RESPONSE = "response: ";
  public static final String REACHABLE = "reachable class loaders, apart from the latest: ";

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private TomcatProgram() {}

  /**
   * Runs Tomcat.
   *
   * @param args the WAR, a directory for Tomcat, and the number of redeployments
   */
  public static void main(String[] args) throws Exception {
    Tomcat tomcat = start(Path.of(args[1]));
    List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
    for (int i = 0; i <= Integer.parseInt(args[2]); i++) {
      loaders.add(deployCallAndUndeploy(tomcat, args[0]));
    }

    List<WeakReference<ClassLoader>> earlier = loaders.subList(0, loaders.size() - 1);
    Instant end = Instant.now().plus(PATIENCE);
    while (!reachable(earlier).isEmpty() && Instant.now().isBefore(end)) {
      System.gc();
    }
    System.out.println(REACHABLE + reachable(earlier));
    System.exit(0);
  }

  private static Tomcat start(Path directory) throws IOException, LifecycleException {
    Files.createDirectories(directory.resolve("webapps"));
    Tomcat tomcat = new Tomcat();
    tomcat.setBaseDir(directory.toString());
    tomcat.setAddDefaultWebXmlToWebapp(false); // it needs the JSP compiler
    tomcat.setPort(0);
    tomcat.getConnector().setProperty("address", "127.0.0.1");
    tomcat.getServer().addLifecycleListener(new JreMemoryLeakPreventionListener());
    tomcat.getHost();
    tomcat.start();
    return tomcat;
  }

  private static WeakReference<ClassLoader> deployCallAndUndeploy(Tomcat tomcat, String war)
      throws IOException {
    Context application = tomcat.addWebapp("/shop", war);
    var loader = new WeakReference<>(application.getLoader().getClassLoader());
    URI page = URI.create("http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/shop/");
    try (InputStream response = page.toURL().openStream()) {
      System.out.println(RESPONSE + new String(response.readAllBytes(), UTF_8));
    }
    tomcat.getHost().removeChild(application);
    return loader;
  }

  private static List<Integer> reachable(List<WeakReference<ClassLoader>> loaders) {
    return IntStream.range(0, loaders.size())
        .filter(index -> !loaders.get(index).refersTo(null))
        .boxed()
        .toList();
  }
}
