{{define "[Content_Types].xml"}}
<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
  <Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
  <Default Extension="xml" ContentType="application/xml"/>
  {{if .Picture}}<Default Extension="png" ContentType="image/png"/>{{end}}
  <Override PartName="/word/document.xml"
    ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"/>
  <Override PartName="/word/styles.xml"
    ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.styles+xml"/>
  <Override PartName="/word/numbering.xml"
    ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.numbering+xml"/>
  <Override PartName="/word/footer.xml"
    ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.footer+xml"/>
  <Override PartName="/docProps/core.xml" ContentType="application/vnd.openxmlformats-package.core-properties+xml"/>
</Types>
{{end}}

{{define "_rels/.rels"}}
<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
  <Relationship Id="document" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument"
    Target="word/document.xml"/>
  <Relationship Id="core" Type="http://schemas.openxmlformats.org/package/2006/relationships/metadata/core-properties"
    Target="docProps/core.xml"/>
</Relationships>
{{end}}

{{define "docProps/core.xml"}}
<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/metadata/core-properties"
  xmlns:dc="http://purl.org/dc/elements/1.1/">
  <dc:title>{{escape .Title}}</dc:title>
  <dc:language>{{.Language}}-{{.Country}}</dc:language>
</cp:coreProperties>
{{end}}

{{define "word/_rels/document.xml.rels"}}
{{$types := "http://schemas.openxmlformats.org/officeDocument/2006/relationships"}}
<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">
  <Relationship Id="styles" Type="{{$types}}/styles" Target="styles.xml"/>
  <Relationship Id="numbering" Type="{{$types}}/numbering" Target="numbering.xml"/>
  <Relationship Id="footer" Type="{{$types}}/footer" Target="footer.xml"/>
  {{if .Picture}}<Relationship Id="picture" Type="{{$types}}/image" Target="picture.png"/>{{end}}
  {{range $i, $address := .Links}}
    <Relationship Id="link{{next $i}}" Type="{{$types}}/hyperlink" Target="{{escape $address}}" TargetMode="External"/>
  {{end}}
</Relationships>
{{end}}

{{/* List 1 has bullets. Each numbered list has a number of its own, so that it restarts. */}}
{{define "word/numbering.xml"}}
<w:numbering xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main">
  <w:abstractNum w:abstractNumId="0">
    <w:multiLevelType w:val="multilevel"/>
    {{range $level := 9}}
      <w:lvl w:ilvl="{{$level}}">
        <w:start w:val="1"/><w:numFmt w:val="bullet"/><w:lvlText w:val="{{bullet $level}}"/><w:lvlJc w:val="left"/>
        <w:pPr><w:ind w:left="{{indent $level}}" w:hanging="425"/></w:pPr>
      </w:lvl>
    {{end}}
  </w:abstractNum>
  {{range $i, $style := .Numberings}}
    <w:abstractNum w:abstractNumId="{{next $i}}">
      <w:multiLevelType w:val="multilevel"/>
      {{range $level := 9}}
        <w:lvl w:ilvl="{{$level}}">
          <w:start w:val="1"/><w:numFmt w:val="{{$.NumberFormat $style}}"/>
          <w:lvlText w:val="%{{next $level}}{{$style.Suffix}}"/><w:lvlJc w:val="left"/>
          <w:pPr><w:ind w:left="{{indent $level}}" w:hanging="425"/></w:pPr>
        </w:lvl>
      {{end}}
    </w:abstractNum>
  {{end}}
  <w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>
  {{range .NumberedLists}}
    <w:num w:numId="{{.ID}}">
      <w:abstractNumId w:val="{{next .Numbering}}"/>
      <w:lvlOverride w:ilvl="{{.Level}}"><w:startOverride w:val="{{.Start}}"/></w:lvlOverride>
    </w:num>
  {{end}}
</w:numbering>
{{end}}

{{/* The styles have Word's built-in names. Font sizes are in half-points, distances in twentieths of a point. */}}
{{define "word/styles.xml"}}
<w:styles xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main">
  <w:docDefaults>
    <w:rPrDefault><w:rPr>
      <w:rFonts w:ascii="Calibri" w:hAnsi="Calibri" w:cs="Calibri"/><w:sz w:val="22"/>
      <w:lang w:val="{{.Language}}-{{.Country}}"/>
    </w:rPr></w:rPrDefault>
    <w:pPrDefault><w:pPr>
      <w:spacing w:after="{{if .Paper}}80{{else}}120{{end}}"
        w:line="{{if .Paper}}240{{else}}276{{end}}" w:lineRule="auto"/>
    </w:pPr></w:pPrDefault>
  </w:docDefaults>
  <w:style w:type="paragraph" w:default="1" w:styleId="Normal"><w:name w:val="Normal"/></w:style>
  <w:style w:type="paragraph" w:styleId="Title">
    <w:name w:val="Title"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr><w:spacing w:before="{{if .Paper}}200{{else}}0{{end}}" w:after="60"/></w:pPr><w:rPr><w:b/><w:sz w:val="36"/></w:rPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Subtitle">
    <w:name w:val="Subtitle"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr></w:pPr><w:rPr><w:color w:val="455A64"/></w:rPr>
  </w:style>
  {{range $level, $size := numbers 30 26 24 22 22 22}}
    <w:style w:type="paragraph" w:styleId="Heading{{next $level}}">
      <w:name w:val="heading {{next $level}}"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
      <w:pPr><w:keepNext/><w:spacing w:before="240" w:after="80"/><w:outlineLvl w:val="{{$level}}"/></w:pPr>
      <w:rPr><w:b/><w:sz w:val="{{$size}}"/></w:rPr>
    </w:style>
  {{end}}
  <w:style w:type="paragraph" w:styleId="Subject">
    <w:name w:val="Subject"/><w:basedOn w:val="Heading1"/><w:next w:val="Normal"/>
    <w:pPr><w:spacing w:before="160" w:after="160"/></w:pPr><w:rPr><w:sz w:val="24"/></w:rPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Request">
    <w:name w:val="Request"/><w:basedOn w:val="Heading2"/><w:next w:val="Normal"/>
    <w:pPr><w:spacing w:before="180" w:after="20"/></w:pPr><w:rPr><w:sz w:val="22"/></w:rPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Slip">
    <w:name w:val="Slip"/><w:basedOn w:val="Normal"/>
    <w:pPr>
      <w:keepLines/>
      <w:pBdr>
        <w:top w:val="single" w:sz="4" w:space="1" w:color="000000"/>
        <w:left w:val="single" w:sz="4" w:space="5" w:color="000000"/>
        <w:bottom w:val="single" w:sz="4" w:space="4" w:color="000000"/>
        <w:right w:val="single" w:sz="4" w:space="5" w:color="000000"/>
      </w:pBdr>
      <w:tabs><w:tab w:val="right" w:leader="dot" w:pos="9438"/></w:tabs>
      <w:spacing w:after="0" w:line="440" w:lineRule="atLeast"/><w:ind w:left="110" w:right="110"/>
    </w:pPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Caption">
    <w:name w:val="caption"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr><w:keepNext/></w:pPr><w:rPr><w:i/></w:rPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Notice">
    <w:name w:val="Notice"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr><w:pBdr><w:left w:val="single" w:sz="18" w:space="8" w:color="A66300"/></w:pBdr></w:pPr><w:rPr></w:rPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Outcome">
    <w:name w:val="Outcome"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr>
      <w:keepLines/><w:pBdr><w:left w:val="single" w:sz="18" w:space="8" w:color="000000"/></w:pBdr>
      <w:spacing w:after="40"/><w:ind w:left="2300" w:hanging="2100"/>
    </w:pPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Roll">
    <w:name w:val="Roll"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr>
      <w:spacing w:before="200" w:after="120"/><w:ind w:left="2300" w:hanging="2300"/><w:contextualSpacing/>
    </w:pPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Prose">
    <w:name w:val="Prose"/><w:basedOn w:val="Normal"/><w:pPr><w:spacing w:after="40"/></w:pPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Gap">
    <w:name w:val="Gap"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/>
    <w:pPr><w:spacing w:after="0" w:line="120" w:lineRule="exact"/></w:pPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Letterhead">
    <w:name w:val="Letterhead"/><w:basedOn w:val="Normal"/>
    <w:pPr>
      <w:pBdr><w:bottom w:val="single" w:sz="6" w:space="6" w:color="000000"/></w:pBdr>
      <w:spacing w:after="0"/><w:jc w:val="center"/>
    </w:pPr>
  </w:style>
  <w:style w:type="paragraph" w:styleId="Footer">
    <w:name w:val="footer"/><w:basedOn w:val="Normal"/>
    <w:pPr>
      <w:pBdr><w:top w:val="single" w:sz="4" w:space="6" w:color="999999"/></w:pBdr>
      <w:tabs><w:tab w:val="right" w:pos="9638"/></w:tabs><w:spacing w:after="0"/>
    </w:pPr>
    <w:rPr><w:sz w:val="20"/></w:rPr>
  </w:style>
  {{range $style := .ReportStyles}}
    <w:style w:type="paragraph" w:styleId="{{.Name}}">
      <w:name w:val="{{.Name}}"/><w:basedOn w:val="Normal"/>
      <w:pPr>
        {{if .IsKept}}<w:keepNext/>{{end}}
        {{if .IsFramed}}<w:keepLines/>{{end}}
        {{if .StartsPage}}<w:pageBreakBefore/>{{end}}
        <w:widowControl/>
        {{if .IsFramed}}
          <w:pBdr>
            <w:top w:val="single" w:sz="4" w:space="4" w:color="90A4AE"/>
            <w:left w:val="single" w:sz="4" w:space="4" w:color="90A4AE"/>
            <w:bottom w:val="single" w:sz="4" w:space="4" w:color="90A4AE"/>
            <w:right w:val="single" w:sz="4" w:space="4" w:color="90A4AE"/>
          </w:pBdr>
        {{end}}
        {{with .Tabs}}
          <w:tabs>
            {{range .}}<w:tab w:val="left" w:leader="{{if $style.HasDots}}dot{{else}}none{{end}}" w:pos="{{.}}"/>{{end}}
          </w:tabs>
        {{end}}
        <w:spacing w:before="{{.Before}}" w:after="{{.After}}"{{if .IsLoose}} w:line="288" w:lineRule="auto"{{end}}/>
        {{if .IsFramed}}<w:ind w:left="90" w:right="90"/>{{end}}
      </w:pPr>
      <w:rPr>{{if .IsTitle}}<w:b/><w:color w:val="17324D"/>{{end}}<w:sz w:val="{{.Size}}"/></w:rPr>
    </w:style>
  {{end}}
  <w:style w:type="character" w:styleId="Quiet">
    <w:name w:val="Quiet"/>
    <w:rPr><w:b w:val="0"/><w:color w:val="455A64"/>{{if not .ReportStyles}}<w:sz w:val="20"/>{{end}}</w:rPr>
  </w:style>
</w:styles>
{{end}}

{{define "word/picture.png"}}{{.Picture}}{{end}}

{{define "word/footer.xml"}}
<w:ftr xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main">
  <w:p>
    {{with .Paper}}
      <w:pPr><w:pStyle w:val="Footer"/></w:pPr><w:r><w:t>{{escape .Footer}}</w:t><w:tab/></w:r>{{$.PageNumber}}
    {{end}}
  </w:p>
</w:ftr>
{{end}}

{{define "word/document.xml"}}
<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"
  xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">
  <w:body>
    {{.Body}}
    <w:sectPr>
      {{if .Paper}}<w:footerReference w:type="default" r:id="footer"/>{{end}}
      <w:pgSz w:w="11906" w:h="16838"/>
      <w:pgMar w:top="1134" w:right="1134" w:bottom="1134" w:left="1134" w:header="567" w:footer="567" w:gutter="0"/>
    </w:sectPr>
  </w:body>
</w:document>
{{end}}
