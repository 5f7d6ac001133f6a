namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Clipboards in the form that programs write them, shortened, with the Markdown that they become.</summary>
internal static class Clipboards
{
    /// <summary>Formulas of other sites, for a board with formulas. Browsers can leave out the source that a page hides.</summary>
    public static readonly (string Html, string Markdown)[] Formulas =
    [
        (
            """
            Take <span class="katex"><span class="katex-mathml"><math><semantics><mfrac><mn>1</mn><mn>2</mn></mfrac></semantics></math>
            </span><span class="katex-html" aria-hidden="true"><span>2</span><span>1</span></span></span> of the dose
            """,
            @"Take $\frac{1}{2}$ of the dose"
        ),
        (
            """
            <p>So</p><span class="katex-display"><span class="katex"><math display="block"><semantics><mi>x</mi>
            <annotation encoding="application/x-tex">\bar x_1</annotation></semantics></math>
            <span class="katex-html">x1</span></span></span>
            """,
            "So\n\n```math\n\\bar x_1\n```"
        ),
        ("<math><msup><mn>10</mn><mn>2.5</mn></msup><mo>−</mo><msqrt><mi>x</mi></msqrt></math>", @"$10^{2.5}-\sqrt{x}$"),
        (
            """<span class="mwe-math-element"><img src="https://tea.example/a.svg" alt="{\displaystyle a^{2}}"></span>""",
            @"${\displaystyle a^{2}}$"
        ),
    ];

    /// <summary>The name, the rich version, the plain version, and the result; null if the plain version stays.</summary>
    public static readonly (string Name, string Html, string Plain, string? Markdown)[] All =
    [
        (
            "web page",
            """
            <meta charset='utf-8'><h2 style="font-weight: 600">Tea<a href="#tea"><svg></svg></a></h2>
            <p style="font-weight: 400">A <b>strong </b>and <i>hot</i> <a href="https://tea.example/a_(b)">cup</a>,
            <s>no</s> <code>a*b</code>.
            <ol start="3"><li>Boil<ul><li>10<sup>3</sup> ml</li></ul></li><li>Wait</li></ol><blockquote><p>Enjoy</p></blockquote>
            <pre><code class="language-sh"><span>make</span> tea<br>  &amp;&amp; drink</code></pre><script>self.hasRun = true</script>
            """,
            "Tea …",
            "## Tea\n\nA **strong** and *hot* [cup](https://tea.example/a_\\(b\\)), ~~no~~ `a*b`.\n\n3. Boil\n   - 10³ ml\n4. Wait\n\n"
                + "> Enjoy\n\n```sh\nmake tea\n  && drink\n```\n\n"
        ),
        (
            "Word",
            """
            <html xmlns:o="urn:schemas-microsoft-com:office:office"><head><style><!-- p.MsoNormal {font-family:"Calibri"} --></style></head>
            <body><!--StartFragment--><p class=MsoNormal><b>Pl</b><b><span lang=EN>an:</span></b>today<o:p></o:p></p>
            <p class=MsoNormal><o:p>&nbsp;</o:p></p>
            <p style='text-indent:-18.0pt;mso-list:l0 level1 lfo1'><![if !supportLists]><span style='font-family:Symbol'><span
            style='mso-list:Ignore'>·<span>&nbsp;&nbsp; </span></span></span><![endif]>Buy<o:p></o:p></p>
            <p style='mso-list:l0 level2 lfo1'><![if !supportLists]><span style='font-family:"Courier New"'><span
            style='mso-list:Ignore'>o<span>&nbsp; </span></span></span><![endif]><i>Assam</i></p>
            <p style='mso-list:l0 level1 lfo1'><![if !supportLists]><span style='mso-list:Ignore'>·</span><![endif]>Brew</p>
            <p style='mso-list:l1 level1 lfo2'><![if !supportLists]><span style='mso-list:Ignore'>1.</span><![endif]>First</p>
            <p style='mso-list:l1 level1 lfo2'><![if !supportLists]><span style='mso-list:Ignore'>2.</span><![endif]>Second</p>
            <p><span style='font-family:Consolas'>if (tea)</span></p>
            <p><span style='font-family:Consolas'>&nbsp; drink();<o:p></o:p></span></p>
            <p><img src="file:///C:/clip_image001.png"></p><!--EndFragment--></body></html>
            """,
            "Plan …",
            "**Plan**:today\n\n- Buy\n  - *Assam*\n- Brew\n\n1. First\n2. Second\n\n```\nif (tea)\n  drink();\n```\n\n"
        ),
        (
            "Google Docs",
            """
            <b style="font-weight:normal;" id="docs-internal-guid-1"><p dir="ltr"><span style="font-weight:400;">Some </span><span
            style="font-weight:700;">bold </span><span style="font-weight:700;font-style:italic;">words</span><span> at </span><a
            href="https://tea.example/"><span style="text-decoration:underline;">home</span></a></p><br><ul><li aria-level="1"><p
            role="presentation"><span>One</span></p></li><ul><li aria-level="2"><p><span>Inner</span></p></li></ul><li><p><span
            style="text-decoration:line-through;">Two</span></p></li></ul></b>
            """,
            "Some …",
            "Some **bold *words*** at [home](https://tea.example/)\n\n- One\n  - Inner\n- ~~Two~~\n\n"
        ),
        (
            "LibreOffice Writer",
            """
            <!DOCTYPE html><html><head><title></title><style type="text/css">@page { size: 21cm 29.7cm }</style></head>
            <body><p>Run <font face="Liberation Mono, monospace">make_tea</font> for my_cup * 2</p>
            <ol><li><p>One</p></li>
            <li><p><b>Two</b></p></li></ol></body></html>
            """,
            "Run …",
            "Run `make_tea` for my_cup * 2\n\n1. One\n2. **Two**\n\n"
        ),
        (
            "Excel",
            """
            <html><head><style><!--td {font-weight:400; font-family:Calibri} .xl65 {font-weight:700;} --></style></head><body>
            <table><!--StartFragment--><col width=64><tr><td>Tea</td><td>Price</td></tr>
            <tr><td class=xl65>A|B</td><td align=right>1,50</td></tr><tr><td>Two<br>lines</td><td></td></tr></table></body>
            """,
            "Tea\tPrice …",
            "| Tea | Price |\n| --- | --: |\n| **A\\|B** | 1,50 |\n| Two lines |  |\n\n"
        ),
        (
            "Google Sheets, joined cells",
            """
            <google-sheets-html-origin><style type="text/css"><!--td {border: 1px solid #ccc;}--></style><table><colgroup><col/></colgroup>
            <tbody><tr><td colspan="2">Year</td><td>Sum</td></tr><tr><td rowspan="2">a</td><td>b</td>
            <td style="text-align:right;">1</td></tr>
            <tr><td>c</td><td style="text-align:right;">2</td></tr></tbody></table>
            """,
            "Year …",
            "| Year |  | Sum |\n| --- | --- | --: |\n| a | b | 1 |\n|  | c | 2 |\n\n"
        ),
        (
            "mail in a layout table",
            """
            <table role="presentation"><tr><td><div>Hello <b>Ann</b></div><div>See https://tea.example/a_b_</div></td></tr>
            <tr><td><a href="javascript:void(0)">More</a><span style="display:none">Hidden</span></td></tr></table>
            """,
            "Hello …",
            "Hello **Ann**\nSee https://tea.example/a_b\\_\n\nMore"
        ),
        (
            "Word, with labels that Markdown does not have",
            """
            <p style='mso-list:l0 level1'><span style='mso-list:Ignore'>§ 3<span>&nbsp; </span></span><b>Fees</b></p>
            <p style='mso-list:l0 level2'><span style='mso-list:Ignore'>a)</span>Tea</p>
            <p style='mso-list:l1 level1'><span style='mso-list:Ignore'>3.</span>Mai</p>
            <p style='mso-list:l2 level1'><span style='mso-list:Ignore'>17.</span>Mai</p>
            """,
            "§ 3 …",
            "§ 3 **Fees**\n\na) Tea\n\n3. Mai\n\n17) Mai\n\n"
        ),
        (
            "Word, with a comment and tracked changes",
            """
            <p>We sold <a style='mso-comment-reference:A_1'>the boat</a><span class=MsoCommentReference><![if !supportAnnotations]><a
            class=msocomanchor href="#_msocom_1">[A1]</a><![endif]></span> for <span class=msoDel><del
            cite="mailto:Ann">90</del></span><span
            class=msoIns><ins cite="mailto:Ann">50</ins></span> euro.</p>
            <div style='mso-element:comment-list'><hr class=msocomoff>
            <div style='mso-element:comment'><p>Nobody else wanted it.</p></div></div>
            """,
            "We sold the boat[A1] for 9050 euro.\nNobody else wanted it.",
            "We sold the boat for 50 euro."
        ),
        (
            "Word for the web",
            """
            <div class="ListContainerWrapper"><ol start="1"><li data-aria-level="1"><p class="Paragraph">Welcome</p></li></ol></div>
            <div class="ListContainerWrapper"><ol start="2"><li data-aria-level="1"><p><b>Reports</b></p></li></ol></div>
            <div><div class="ListContainerWrapper"><ul><li data-aria-level="2"><p>Chair</p></li></ul></div>
            <div class="ListContainerWrapper"><ul><li data-aria-level="2"><p><span
            class="TrackChangeTextDeletion">No </span>Cash</p></li></ul>
            </div></div><div class="ListContainerWrapper"><ol start="3"><li data-aria-level="1"><p>Vote</p></li></ol></div>
            """,
            "Welcome …",
            "1. Welcome\n2. **Reports**\n   - Chair\n   - Cash\n3. Vote\n\n"
        ),
        (
            "powers and indexes",
            "10<sup>2.5</sup>, 2<sup>n</sup>, x<sub>i+1</sub>, Ca<sup>2+</sup>, 1<sup>st</sup> tea<sup>[1]</sup>",
            "102.5 …",
            @"10^(2.5), 2^n, x\_(i+1), Ca²⁺, 1st tea\[1]"
        ),
        ("numbers of items", "<ol><li value=3>a<li>b<li value=17>c</ol>", "a\nb\nc", "3. a\n4. b\n\n17) c\n\n"),
        ("power in Google Docs", "<p>10<span style='vertical-align:super'>3</span></p>", "103", "10³"),
        (
            "picture and emoji",
            "<img src='https://tea.example/a.png' alt='© Ann'><img src='https://tea.example/b.png' alt='👍🏽'>",
            "",
            "![© Ann](https://tea.example/a.png)👍🏽"
        ),
        ("chat", "<span style='white-space: pre-wrap'>A\n\nB\n<b>C</b></span>", "A\n\nB\nC", "A\n\nB\n**C**"),
        ("typewriter font", "<ul style='font-family:Courier'><li>One<li>Two</ul>", "One\nTwo", "- One\n- Two\n\n"),
        ("one cell", "<table><tr><td>2 * 3</td></tr></table>", "2 * 3", null),
        ("text without formatting", "<p><span style='color:red'>**Typed** Markdown</span></p>", "**Typed** Markdown", null),
        ("address bar", "<a href='https://tea.example/'>Tea</a>", "https://tea.example/", null),
        (
            "editor with colors",
            "<div style=\"font-family: Consolas, monospace;white-space: pre;\"><div><b>if</b> (a_ * b)</div><div>  c</div></div>",
            "if (a_ * b)\n  c",
            "```\nif (a_ * b)\n  c\n```\n\n"
        ),
        ("editor with a block", "<pre style='font-family:Hack'><i>// a</i><br>\tb</pre>", "// a\n\tb", "```\n// a\n\tb\n```\n\n"),
        (
            "terminal with an unknown font",
            "<div style='font-family:Iosevka'><b>$</b> ls *.o<br>a.o &nbsp; <b>__b__.o</b></div>",
            "$ ls *.o\na.o   __b__.o\n",
            "```\n$ ls *.o\na.o   __b__.o\n```\n\n"
        ),
        (
            "code in a table of lines",
            "<table style='font-family:monospace'><tr><td></td><td>if (a) {</td></tr><tr><td></td><td>  b();</td></tr></table>",
            "if (a) {\n  b();",
            "```\nif (a) {\n  b();\n```\n\n"
        ),
    ];
}
