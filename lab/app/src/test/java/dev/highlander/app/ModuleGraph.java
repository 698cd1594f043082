package dev.highlander.app;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * The dependencies between our modules as their poms declare them, each as {@code folder -> folder}.
 *
 * @param shipped those that are not for tests
 */
record ModuleGraph(List<String> all, List<String> shipped) {
    private static final Path ROOT = Path.of("../..");

    static ModuleGraph read() throws Exception {
        Map<String, Element> poms = new HashMap<>();
        Map<String, String> folders = new HashMap<>();
        for (Element module : descendants(pom("."), "module")) {
            Element pom = pom(module.getTextContent());
            poms.put(module.getTextContent(), pom);
            folders.put(child(pom, "artifactId"), module.getTextContent());
        }
        List<String> all = new ArrayList<>();
        List<String> shipped = new ArrayList<>();
        poms.forEach((folder, pom) -> {
            for (Element dependency : descendants(pom, "dependency")) {
                String target = folders.get(child(dependency, "artifactId"));
                // Skip managed dependencies and those of plugins.
                if (target != null && dependency.getParentNode().getParentNode().equals(pom)) {
                    all.add(folder + " -> " + target);
                    if (!child(dependency, "scope").equals("test")) {
                        shipped.add(folder + " -> " + target);
                    }
                }
            }
        });
        return new ModuleGraph(all, shipped);
    }

    private static Element pom(String folder) throws Exception {
        return DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder()
                .parse(ROOT.resolve(folder).resolve("pom.xml").toFile()).getDocumentElement();
    }

    private static List<Element> descendants(Element parent, String name) {
        NodeList nodes = parent.getElementsByTagName(name);
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
    }

    private static String child(Element parent, String name) {
        return descendants(parent, name).stream().filter(element -> element.getParentNode().equals(parent))
                .map(Element::getTextContent).findFirst().orElse("");
    }
}
