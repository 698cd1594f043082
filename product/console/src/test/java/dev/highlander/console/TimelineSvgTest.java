package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.highlander.console.internal.TimelineSvg;
import dev.highlander.console.model.WorkloadStatusView;
import java.io.StringReader;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class TimelineSvgTest {
    private final ScenarioSource source = new ScenarioSource(SampleSource.NOW);

    @Test
    void aFailoverIsDrawnToScaleWithItsGap() throws Exception {
        Element image = draw("id-generator");
        assertThat(all(image, "text")).extracting(Element::getTextContent).contains(
                "Ownership timeline of billing/id-generator", "No two instances held the lease at once.",
                "id-generator-a on node-a", "epoch 2", "2026-03-14 12:00:00 UTC",
                "id-generator-a: the lease expired after its last renewal. Gap: 15.0 s");
        List<Element> held = all(image, "rect").stream().filter(bar -> bar.getAttribute("fill").equals("#1b7150"))
                .toList();
        assertThat(held).extracting(bar -> bar.hasAttribute("stroke-dasharray")).containsExactly(true, false, false);
        assertThat(number(held.get(1), "width") / number(held.get(2), "width")).isCloseTo(3485.0 / 600, within(0.01));
    }

    @Test
    void everyImageIsWellFormedKeepsMarkupAsTextAndStaysInItsFrame() throws Exception {
        source.addMarkup();
        for (WorkloadStatusView workload : source.workloads()) {
            Element image = draw(workload.name());
            assertThat(all(image, "*")).extracting(Element::getTagName).isSubsetOf("title", "rect", "text");
            assertThat(all(image, "rect")).as(workload.name()).allSatisfy(bar -> {
                assertThat(number(bar, "x")).isPositive();
                assertThat(number(bar, "x") + number(bar, "width")).isLessThan(number(image, "width"));
                assertThat(number(bar, "y") + number(bar, "height")).isLessThan(number(image, "height"));
            });
        }
        assertThat(draw("markup").getTextContent()).contains(ScenarioSource.MARKUP);
    }

    private Element draw(String name) throws Exception {
        WorkloadStatusView workload = source.workloads(name).getFirst();
        String svg = TimelineSvg.draw(workload, source.detail(workload).timeline(), SampleSource.NOW);
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(svg)))
                .getDocumentElement();
    }

    private static List<Element> all(Element image, String tag) {
        NodeList nodes = image.getElementsByTagName(tag);
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
    }

    private static double number(Element element, String attribute) {
        return Double.parseDouble(element.getAttribute(attribute));
    }
}
