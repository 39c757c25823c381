const javaTrace = [
  '@ ERROR [tika] Could not parse scan.pdf',
  'org.apache.tika.exception.TikaException: Unable to extract PDF content',
  '\tat org.apache.tika.parser.pdf.PDF2XHTML.process(PDF2XHTML.java:130)',
  '\tat org.apache.tika.parser.pdf.PDFParser.parse(PDFParser.java:219)',
  'Caused by: java.io.IOException: Missing root object',
  '\tat org.apache.pdfbox.pdfparser.COSParser.parse(COSParser.java:311)',
  '\t... 12 more',
];

const pythonTrace = [
  '@ ERROR [sensor] Update for sensor.garden fails',
  'Traceback (most recent call last):',
  '  File "/usr/src/homeassistant/helpers/entity.py", line 961, in update',
  '    await self.async_device_update()',
  'TimeoutError: no response from 192.168.1.61',
];

const goTrace = [
  '@ ERROR Recovered from panic: index out of range [1] with length 1',
  'goroutine 412 [running]:',
  'net/http.(*conn).serve(0xc000a1e000)',
  '\t/usr/local/go/src/net/http/server.go:2102 +0x625',
];

const nodeTraceInJson = JSON.stringify({
  level: 'error',
  time: '@',
  msg: 'Thumbnail job failed',
  stack: [
    'Error: Input file is missing',
    '    at Sharp.toBuffer (/app/sharp/output.js:163:17)',
    '    at MediaService.generate (/app/media.service.js:152:44)',
  ].join('\n'),
});

/** The container runtime stores a line of this length in parts. */
const longJsonLine = JSON.stringify({
  level: 'info',
  time: '@',
  msg: 'Queued assets again',
  assets: Array.from({ length: 3000 }, (_, index) => 100_000 + index),
});

/** What each application logs under `app-traces`. The lines are invented, and `@` stands for the time. */
export const tracesByApplication: Readonly<Record<string, readonly string[]>> = {
  'home/paperless': javaTrace,
  'home/home-assistant': pythonTrace,
  'network/traefik': goTrace,
  'media/immich': [nodeTraceInJson, longJsonLine],
};
