package dev.rondo.etcd.integration.classpath;

import java.io.File;
import java.lang.ref.WeakReference;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Simulates a server with two applications. Each has its own client, and they share gRPC, or have
 * their own. One application is redeployed while the other stays. The program succeeds if both
 * always work and the classes of the undeployed application are garbage collected.
 */
public final class RedeployProgram {
  private static final Pattern SEPARATOR = Pattern.compile(File.pathSeparator, Pattern.LITERAL);

  private RedeployProgram() {}

  /**
   * Runs both applications.
   *
   * @param args an endpoint, the class path that both applications share, and the class path that
   *     each has for itself
   */
  public static void main(String[] args) throws Exception {
    URLClassLoader shared = loader(args[1], ClassLoader.getPlatformClassLoader());
    Application neighbour = new Application(args[0], loader(args[2], shared));

    WeakReference<ClassLoader> undeployed = deployAndUndeploy(args[0], loader(args[2], shared));
    Application redeployed = new Application(args[0], loader(args[2], shared));

    redeployed.use();
    neighbour.use();
    while (!undeployed.refersTo(null)) {
      System.gc(); // ends at the latest with the timeout of the test
    }
    System.out.println(ClientProgram.LAST_WORDS);
    System.exit(0);
  }

  private static WeakReference<ClassLoader> deployAndUndeploy(
      String endpoint, URLClassLoader loader) throws Exception {
    Application application = new Application(endpoint, loader);
    application.use();
    application.client.close();
    loader.close(); // immediately
    return new WeakReference<>(loader);
  }

  private static URLClassLoader loader(String classPath, ClassLoader parent)
      throws MalformedURLException {
    List<URL> urls = new ArrayList<>();
    for (String file : SEPARATOR.split(classPath, -1)) {
      urls.add(new File(file).toURI().toURL());
    }
    return new URLClassLoader(urls.toArray(new URL[0]), parent);
  }

  /** Creates its client with its own class loader as context class loader, as a server does. */
  private static final class Application {
    private final String endpoint;
    private final ClassLoader loader;
    private final AutoCloseable client;

    Application(String endpoint, ClassLoader loader) throws Exception {
      this.endpoint = endpoint;
      this.loader = loader;
      this.client = connect();
    }

    AutoCloseable connect() throws Exception {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(loader);
      try {
        return (AutoCloseable)
            loader
                .loadClass("dev.rondo.etcd.integration.classpath.DeployedClient")
                .getConstructor(String.class)
                .newInstance(endpoint);
      } finally {
        thread.setContextClassLoader(before);
      }
    }

    void use() {
      ((Runnable) client).run();
    }
  }
}
