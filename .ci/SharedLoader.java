import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations in one JVM share the classes of Error Prone. By itself, javac loads its
 * plugins anew for each module, so they never warm up. It uses this class with {@code
 * -XDprocloader=SharedLoader}, and its own loader if the class is missing.
 */
public final class SharedLoader extends ClassLoader {
  private static final Map<String, ClassLoader> BY_PATH = new ConcurrentHashMap<>();

  public SharedLoader(URL[] path, ClassLoader parent) {
    super(BY_PATH.computeIfAbsent(Arrays.toString(path), key -> new URLClassLoader(path, parent)));
  }
}
