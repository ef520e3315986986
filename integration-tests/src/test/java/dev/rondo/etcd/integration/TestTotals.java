package dev.rondo.etcd.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Counts the tests of all modules, names the slowest classes, and says what the skipped tests need:
 * the last lines of {@code mvn verify}.
 */
public final class TestTotals {
  private static final Pattern NEED = Pattern.compile("\\bneeds (.*)");

  private int passed;
  private int failed;
  private int skipped;
  private final Map<String, Integer> needs = new TreeMap<>();
  private final Map<String, Double> secondsByClass = new TreeMap<>();

  private TestTotals() {}

  /** Expects the root directory of the project. */
  public static void main(String[] arguments) throws ParserConfigurationException {
    Path root = Path.of(arguments[0]);
    DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    // Maven may test other modules after this program, and then prints its own summary.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(lastingGroup(), () -> print(root, parser), "totals"));
  }

  private static void print(Path root, DocumentBuilder parser) {
    TestTotals totals = new TestTotals();
    try {
      for (Path report : reports(root)) {
        Element suite = parser.parse(report.toFile()).getDocumentElement();
        totals.add(suite.getElementsByTagName("testcase"));
        totals.addTime(suite);
      }
    } catch (IOException | SAXException e) {
      System.out.println("cannot read the reports of the tests: " + e);
      Runtime.getRuntime().halt(1); // the only way for a hook to set the exit code
    }
    System.out.println(totals.slowest() + totals.text());
  }

  /** Maven destroys the group of the current thread when this program ends. */
  private static ThreadGroup lastingGroup() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    while (group.getParent() != null) {
      group = group.getParent();
    }
    return group;
  }

  private static List<Path> reports(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> file.toString().matches(".*/target/surefire-reports/TEST-.*\\.xml"))
          .toList();
    }
  }

  private void add(NodeList tests) {
    for (int i = 0; i < tests.getLength(); i++) {
      Element test = (Element) tests.item(i);
      if (has(test, "failure") || has(test, "error")) {
        failed++;
      } else if (has(test, "skipped")) {
        skipped++;
        Element reason = (Element) test.getElementsByTagName("skipped").item(0);
        Matcher need = NEED.matcher(reason.getAttribute("message") + reason.getTextContent());
        String unexplained = "something that " + test.getAttribute("classname") + " does not name";
        needs.merge(need.find() ? need.group(1) : unexplained, 1, Integer::sum);
      } else {
        passed++;
      }
    }
  }

  private void addTime(Element suite) {
    if (suite.hasAttribute("time")) {
      String name = suite.getAttribute("name").replaceFirst(".*\\.", "");
      secondsByClass.put(name, Double.valueOf(suite.getAttribute("time")));
    }
  }

  private String slowest() {
    return secondsByClass.entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(5)
        .map(entry -> "%s %.0f s".formatted(entry.getKey(), entry.getValue()))
        .collect(Collectors.joining(", ", "slowest: ", ""));
  }

  private static boolean has(Element test, String result) {
    return test.getElementsByTagName(result).getLength() > 0;
  }

  private String text() {
    String totals = "%n%d passed, %d failed, %d skipped".formatted(passed, failed, skipped);
    return needs.isEmpty()
        ? totals
        : needs.entrySet().stream()
            .map(need -> "%n  %s: %d".formatted(need.getKey(), need.getValue()))
            .collect(Collectors.joining("", totals + "; skipped tests need", ""));
  }
}
