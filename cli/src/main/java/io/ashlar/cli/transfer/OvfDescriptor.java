package io.ashlar.cli.transfer;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Reads the disks of an OVF descriptor (DMTF DSP0243, "File references" and "DiskSection"). Names
 * are matched without their namespace, which differs between versions 0.9, 1 and 2.
 */
final class OvfDescriptor {
    private static final Pattern POWER_UNIT =
            Pattern.compile("bytes?(?:\\*(2|10)\\^([0-9]{1,2})|\\*([0-9]{1,13}))?");
    private static final Pattern PREFIXED_UNIT =
            Pattern.compile("([kmgt])(?:i?b|(?:ilo|ega|iga|era)bytes?)");
    private static final Pattern PROPERTY = Pattern.compile("\\$\\{(.+)}");
    private static final BigDecimal CAPACITY_MAX = BigDecimal.valueOf(1L << 60);

    /**
     * A disk of the descriptor.
     *
     * @param number its position, from 1
     * @param bytes its capacity
     * @param file null for a disk that starts empty
     * @param format a URI that names the image format; may be empty
     * @param isDelta whether it has only the differences from a parent disk
     */
    record Disk(
            int number,
            String id,
            long bytes,
            @Nullable File file,
            String format,
            boolean isDelta) {}

    /**
     * @param href relative to the descriptor
     * @param bytes as stored, for all chunks together; 0 if unknown
     */
    record File(String href, long bytes) {}

    private final Document document;

    private OvfDescriptor(Document document) {
        this.document = document;
    }

    /** The disks in document order; at least one. */
    static List<Disk> disks(byte[] xml) throws OvaException {
        return new OvfDescriptor(parse(xml)).disks();
    }

    /** A DOCTYPE is rejected, and with it all entities, external or not. */
    private static Document parse(byte[] xml) throws OvaException {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder builder = factory.newDocumentBuilder();
            builder.setErrorHandler(new DefaultHandler()); // the default one prints to stderr
            return builder.parse(new ByteArrayInputStream(xml));
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e); // the JDK's parser has these features
        } catch (SAXException | IOException e) {
            String reason = String.valueOf(e.getMessage());
            throw OvaException.needsUnpacking(
                    reason.contains("DOCTYPE")
                            ? "its descriptor has a DOCTYPE, which could refer to other files"
                            : "its descriptor is not well-formed XML (" + reason + ")");
        }
    }

    private List<Disk> disks() throws OvaException {
        List<Disk> disks = new ArrayList<>();
        for (Element disk : elements("Disk")) {
            String id = attribute(disk, "diskId");
            // Vendors' extensions have elements of the same name.
            if (!id.isEmpty()) {
                disks.add(
                        new Disk(
                                disks.size() + 1,
                                id,
                                capacity(disk, id),
                                file(attribute(disk, "fileRef")),
                                attribute(disk, "format"),
                                !attribute(disk, "parentRef").isEmpty()));
            }
        }
        if (disks.isEmpty()) {
            throw new OvaException(
                    "its descriptor lists no disk", "export the machine again, with its disks");
        }
        return disks;
    }

    private @Nullable File file(String id) throws OvaException {
        if (id.isEmpty()) {
            return null;
        }
        for (Element file : elements("File")) {
            if (attribute(file, "id").equals(id)) {
                String size = attribute(file, "size");
                return new File(
                        attribute(file, "href"),
                        size.matches("[0-9]{1,18}") ? Long.parseLong(size) : 0);
            }
        }
        throw OvaException.needsUnpacking("its descriptor does not define the file " + id);
    }

    private long capacity(Element disk, String id) throws OvaException {
        String number = withDefault(attribute(disk, "capacity"));
        String units = attribute(disk, "capacityAllocationUnits");
        BigDecimal unit = unit(units.replaceAll("\\s", "").toLowerCase(Locale.ROOT));
        if (unit != null && number.matches("[0-9]{1,19}(\\.[0-9]{1,19})?")) {
            BigDecimal bytes = new BigDecimal(number).multiply(unit);
            if (bytes.compareTo(CAPACITY_MAX) <= 0) {
                return bytes.setScale(0, RoundingMode.CEILING).longValueExact();
            }
        }
        throw OvaException.needsUnpacking(
                "the capacity of disk %s, '%s', is not a size"
                        .formatted(id, (number + " " + units).strip()));
    }

    /** Replaces {@code ${KEY}} with the default value of that property. */
    private String withDefault(String value) {
        Matcher reference = PROPERTY.matcher(value);
        if (!reference.matches()) {
            return value;
        }
        return elements("Property").stream()
                .filter(property -> attribute(property, "key").equals(reference.group(1)))
                .map(property -> attribute(property, "value"))
                .findFirst()
                .orElse(value);
    }

    /**
     * The bytes of a unit such as {@code byte*2^30} or {@code gigabytes}; null if it is unknown.
     */
    private static @Nullable BigDecimal unit(String text) {
        Matcher prefixed = PREFIXED_UNIT.matcher(text);
        if (prefixed.matches()) {
            return BigDecimal.valueOf(1024).pow("kmgt".indexOf(prefixed.group(1)) + 1);
        }
        Matcher power = POWER_UNIT.matcher(text.isEmpty() ? "byte" : text);
        if (!power.matches()) {
            return null;
        }
        if (power.group(1) != null) {
            return new BigDecimal(power.group(1)).pow(Integer.parseInt(power.group(2)));
        }
        return power.group(3) == null ? BigDecimal.ONE : new BigDecimal(power.group(3));
    }

    private List<Element> elements(String name) {
        NodeList nodes = document.getElementsByTagNameNS("*", name);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(i -> (Element) nodes.item(i))
                .toList();
    }

    /** Empty if it is absent. */
    private static String attribute(Element element, String name) {
        NamedNodeMap attributes = element.getAttributes();
        for (int i = 0; i < attributes.getLength(); i++) {
            if (name.equals(attributes.item(i).getLocalName())) {
                return attributes.item(i).getNodeValue().strip();
            }
        }
        return "";
    }
}
